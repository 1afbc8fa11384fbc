import { Module } from '@nestjs/common'
import { commandHandlers, CommandsController } from './commands.controller.js'

@Module({ controllers: [CommandsController], providers: commandHandlers })
export class CommandsModule {}
