"""Acts as systemd's socket unit: keeps a port open, and passes it to a new process for each SIGUSR1.

Usage: hold-socket.py COMMAND...   (Node cannot hold a listening socket without accepting its connections.)
"""
import os
import signal
import socket
import sys

listener = socket.create_server(('127.0.0.1', 0), backlog=4096)
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
print(f'holder {os.getpid()} has port {listener.getsockname()[1]}', flush=True)
while signal.sigtimedwait([signal.SIGUSR1], 300):
    pid = os.fork()
    if pid == 0:
        signal.pthread_sigmask(signal.SIG_SETMASK, [])
        os.dup2(listener.fileno(), 3)
        os.set_inheritable(3, True)
        os.execvpe(sys.argv[1], sys.argv[1:], {**os.environ, 'LISTEN_FDS': '1', 'LISTEN_PID': str(os.getpid())})
    print(f'started process {pid}', flush=True)
    print(f'process {pid} ended with {os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])}', flush=True)
