// The logger's entry point. It does not import Nest, so startup code can log while the framework is still loading.
export type { Logger } from 'pino'
export { createLogger, LOGGER } from './logger.js'
