// Preload this into a program that has an IPC channel. The program then exits when its parent does, even if the parent gets SIGKILL.
if (process.env['ENDS_WITH_PARENT']) {
  // The program's own child processes must not inherit this behavior.
  delete process.env['ENDS_WITH_PARENT']
  process.once('disconnect', () => process.kill(process.pid, 'SIGKILL'))
  process.channel.unref()
}
