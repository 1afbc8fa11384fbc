import { Inject, Injectable } from '@nestjs/common'
import { getLocalUrl, type Settings } from '#platform'
import { SETTINGS } from './tokens.js'

/** The URL at which clients reach the service. */
@Injectable()
export class PublicUrl {
  private listeningUrl: string

  constructor(@Inject(SETTINGS) private readonly settings: Settings) {
    this.listeningUrl = getLocalUrl(settings.host, settings.port)
  }

  /** The URL, without a trailing slash. Do not cache it, because with `PORT=0` the port is unknown until the service is listening. */
  get value(): string {
    return this.settings.publicUrl ?? this.listeningUrl
  }

  setListeningUrl(url: string): void {
    this.listeningUrl = url
  }
}
