@rem Provides "exec" on Windows, where npm runs scripts in cmd.exe, which finds this file in the current directory.
@rem The long-running npm scripts begin with exec because on Debian and Ubuntu, the shell would otherwise not pass signals on.
@%*
