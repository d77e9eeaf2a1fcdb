// For LD_PRELOAD: kills the program at the write of a file that holds the text in KILL_BEFORE_WRITING or KILL_AFTER_WRITING.
// So a test can end the program that users get at an exact line of its journal, and that program needs no switch for it.
#define _GNU_SOURCE
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static void die_if_found(const char *variable, const void *bytes, size_t length)
{
    const char *text = getenv(variable);
    if (text && memmem(bytes, length, text, strlen(text)))
        raise(SIGKILL);
}

// .NET writes files with this call.
ssize_t pwrite64(int file, const void *bytes, size_t length, off64_t offset)
{
    die_if_found("KILL_BEFORE_WRITING", bytes, length);
    ssize_t written = syscall(SYS_pwrite64, file, bytes, length, offset);
    die_if_found("KILL_AFTER_WRITING", bytes, length);
    return written;
}
