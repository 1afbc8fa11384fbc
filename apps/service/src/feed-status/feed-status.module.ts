import { Module } from '@nestjs/common'
import { ErasureModule } from '../erasure/erasure.module.js'
import { FeedStatusController } from './feed-status.controller.js'
import { GetFeedStatusHandler } from './queries/get-feed-status.handler.js'

/** Tells programs that keep a copy when recorded events have changed. It is not part of `FeedModule`, which `ErasureModule` imports. */
@Module({ imports: [ErasureModule], controllers: [FeedStatusController], providers: [GetFeedStatusHandler] })
export class FeedStatusModule {}
