import { Module } from '@nestjs/common'
import { ErasurePlanner } from '#ledger'
import { CallbacksModule } from '../callbacks/callbacks.module.js'
import { DeliveriesModule } from '../deliveries/deliveries.module.js'
import { FeedModule } from '../feed/feed.module.js'
import { EraseAccountHandler } from './commands/erase-account.handler.js'
import { EraseAccountsHandler } from './commands/erase-accounts.handler.js'
import { ErasedIdentifierDetector } from './erased-names.service.js'
import { ErasureSync } from './erasure-sync.service.js'
import { erasureProviders } from './erasure.providers.js'
import { ErasureService } from './erasure.service.js'
import { ErasureListsController } from './erasure-lists.controller.js'
import { ErasuresController } from './erasures.controller.js'
import { LegalHoldsController } from './legal-holds.controller.js'
import { ERASURES, RETENTION } from './tokens.js'
import { WebhookSettingsRemover } from './webhook-settings-remover.service.js'

/** Erases personal data on request or after the retention period, unless a legal hold covers it, and without invalidating audit proofs. */
@Module({
  imports: [CallbacksModule, FeedModule, DeliveriesModule],
  controllers: [ErasuresController, ErasureListsController, LegalHoldsController],
  providers: [
    ...erasureProviders,
    EraseAccountHandler,
    EraseAccountsHandler,
    ErasureService,
    ErasureSync,
    ErasedIdentifierDetector,
    WebhookSettingsRemover,
  ],
  exports: [ERASURES, RETENTION, ErasurePlanner, ErasureService, ErasureSync, ErasedIdentifierDetector],
})
export class ErasureModule {}
