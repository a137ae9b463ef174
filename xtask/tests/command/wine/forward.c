/* cargo.exe and git.exe, by the macro PROGRAM: each runs the Linux program of its name, through forward.sh.

   Wine gives a Linux program neither the pipes nor the environment of its caller. So the three streams go through
   files, and the variables that matter become arguments of `env`. The paths that the program prints need no
   translation, because the current drive is Z:, which is the root of Linux. */
#include <fcntl.h>
#include <io.h>
#include <stdio.h>
#include <stdlib.h>
#include <wchar.h>
#include <windows.h>

enum { MAX_ARGUMENTS = 1024 };

/* The word in UTF-8. If it ends in an absolute path of Windows, that becomes one of Linux. */
static char *for_linux(const wchar_t *word) {
    wchar_t *copy = _wcsdup(word);
    wchar_t *drive = wcsstr(copy, L"\\\\?\\Z:\\");
    size_t length = 6;
    if (!drive) {
        drive = wcsstr(copy, L"Z:\\");
        length = 2;
    }
    if (drive) {
        wmemmove(drive, drive + length, wcslen(drive + length) + 1);
        for (wchar_t *letter = drive; *letter; letter++) {
            if (*letter == L'\\') *letter = L'/';
        }
    }
    int size = WideCharToMultiByte(CP_UTF8, 0, copy, -1, NULL, 0, NULL, NULL);
    char *bytes = malloc(size);
    WideCharToMultiByte(CP_UTF8, 0, copy, -1, bytes, size, NULL, NULL);
    return bytes;
}

static void copy_stream(FILE *from, FILE *to) {
    char bytes[4096];
    _setmode(_fileno(from), _O_BINARY);
    _setmode(_fileno(to), _O_BINARY);
    for (size_t count; (count = fread(bytes, 1, sizeof bytes, from)) > 0;) fwrite(bytes, 1, count, to);
    fflush(to);
}

static FILE *open_stream(const wchar_t *folder, const wchar_t *name, const wchar_t *mode) {
    wchar_t path[2 * MAX_PATH];
    _snwprintf(path, 2 * MAX_PATH, L"%ls\\%ls", folder, name);
    FILE *file = _wfopen(path, mode);
    if (!file) {
        fprintf(stderr, "The stand-in for " PROGRAM " can't open %ls.\n", path);
        exit(127);
    }
    return file;
}

int wmain(int count, wchar_t **words, wchar_t **variables) {
    LONG (*spawn)(char **, int) = (void *)GetProcAddress(GetModuleHandleA("ntdll"), "__wine_unix_spawnvp");
    wchar_t streams[MAX_PATH];
    _snwprintf(streams, MAX_PATH, L"%ls\\%lu-%lu", _wgetenv(L"FORWARD_STREAMS"), GetCurrentProcessId(), GetTickCount());
    CreateDirectoryW(streams, NULL);
    FILE *input = open_stream(streams, L"stdin", L"wb");
    copy_stream(stdin, input);
    fclose(input);

    char *args[MAX_ARGUMENTS] = {"/bin/sh", for_linux(_wgetenv(L"FORWARD_SCRIPT")), for_linux(streams)};
    int next = 3;
    for (wchar_t **variable = variables; *variable; variable++) {
        if (!wcsncmp(*variable, L"FAULTLINES_", 11) || !wcsncmp(*variable, L"GIT_", 4)) args[next++] = for_linux(*variable);
    }
    args[next++] = PROGRAM;
    if (next + count >= MAX_ARGUMENTS) return 127;
    for (int at = 1; at < count; at++) args[next++] = for_linux(words[at]);
    int status = spawn(args, 1);

    copy_stream(open_stream(streams, L"stderr", L"rb"), stderr);
    copy_stream(open_stream(streams, L"stdout", L"rb"), stdout);
    return status;
}
