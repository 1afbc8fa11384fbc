import { Module } from '@nestjs/common'
import { authProviders } from './auth.providers.js'
import { OidcController } from './oidc.controller.js'
import { SessionController } from './session.controller.js'

/** Identifies callers by API key, access token, or session cookie, and signs browsers in to the console. */
@Module({
  controllers: [SessionController, OidcController],
  providers: authProviders,
})
export class AuthModule {}
