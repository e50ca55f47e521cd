/* terminal.c - see terminal.h. The sequences are those of xterm, which today's terminals share. */
#include "base/os/terminal.h"

#include "base/os/file_io.h"

#include <errno.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/select.h>
#include <termios.h>
#include <time.h>
#include <unistd.h>

/* The second screen, no cursor, no wrapping, and marks around pasted text. */
#define ENTER "\033[?1049h\033[?25l\033[?7l\033[?2004h"
#define LEAVE "\033[0m\033[?2004l\033[?7h\033[?25h\033[?1049l"

static const int signals[] = {SIGINT,  SIGTERM, SIGHUP,  SIGQUIT,
                              SIGABRT, SIGSEGV, SIGTSTP, SIGWINCH};
#define SIGNAL_COUNT (sizeof signals / sizeof signals[0])

static struct sigaction earlier[SIGNAL_COUNT];
static struct termios usual, single_keys;
static volatile sig_atomic_t must_redraw;

static void set_mode(const struct termios *mode, const char *sequence)
{
    (void)tcsetattr(STDIN_FILENO, TCSANOW, mode);
    (void)st_fd_write(STDOUT_FILENO, st_str_of(sequence));
}

/* Lets the signal take its usual effect on a restored terminal. Only a suspension comes back. */
static void on_signal(int number)
{
    struct sigaction ours, plain = {.sa_handler = SIG_DFL};
    int error = errno;
    must_redraw = 1;
    if (number == SIGWINCH)
        return;
    set_mode(&usual, LEAVE);
    sigaction(number, &plain, &ours);
    (void)raise(number);
    sigaction(number, &ours, NULL);
    set_mode(&single_keys, ENTER);
    errno = error;
}

bool st_terminal_enter(void)
{
    struct sigaction action = {.sa_handler = on_signal, .sa_flags = SA_NODEFER | SA_RESTART};
    if (!isatty(STDOUT_FILENO) || tcgetattr(STDIN_FILENO, &usual) != 0)
        return false;
    single_keys = usual;
    single_keys.c_lflag &= ~(tcflag_t)(ICANON | ECHO | IEXTEN);
    single_keys.c_cc[VMIN] = 1;
    single_keys.c_cc[VTIME] = 0;
    for (size_t i = 0; i < SIGNAL_COUNT; i++)
        sigaction(signals[i], &action, &earlier[i]);
    set_mode(&single_keys, ENTER);
    return true;
}

void st_terminal_leave(void)
{
    set_mode(&usual, LEAVE);
    for (size_t i = 0; i < SIGNAL_COUNT; i++)
        sigaction(signals[i], &earlier[i], NULL);
}

void st_terminal_size(size_t *rows, size_t *columns)
{
    struct winsize size = {0};
    (void)ioctl(STDOUT_FILENO, TIOCGWINSZ, &size);
    *rows = size.ws_row > 0 ? size.ws_row : 24;
    *columns = size.ws_col > 0 ? size.ws_col : 80;
}

/* Not poll(): on macOS, it fails on terminals. */
int st_terminal_read(int ms)
{
    struct timeval wait = {ms / 1000, (suseconds_t)(ms % 1000) * 1000};
    unsigned char byte;
    fd_set input;
    FD_ZERO(&input);
    FD_SET(STDIN_FILENO, &input);
    int ready = must_redraw ? 0 : select(STDIN_FILENO + 1, &input, NULL, NULL, &wait);
    if (must_redraw) {
        must_redraw = 0;
        return ST_TERMINAL_REDRAW;
    }
    if (ready == 0 || (ready < 0 && errno == EINTR))
        return ST_TERMINAL_IDLE;
    return ready > 0 && read(STDIN_FILENO, &byte, 1) == 1 ? byte : ST_TERMINAL_GONE;
}

/* Pasted bytes follow each other sooner than a person types the next answer. Milliseconds. */
#define PASTE_MS 100

void st_terminal_read_hidden(const char *prompt, char *out, size_t size)
{
    struct termios shown = {0};
    bool known = tcgetattr(STDIN_FILENO, &shown) == 0;
    struct termios hidden = shown;
    hidden.c_lflag &= ~(tcflag_t)ECHO;
    if (known)
        (void)tcsetattr(STDIN_FILENO, TCSANOW, &hidden);
    (void)st_fd_write(STDERR_FILENO, st_str_of(prompt));
    ssize_t got = read(STDIN_FILENO, out, size - 1);
    size_t n = got > 0 ? (size_t)got : 0;
    hidden.c_lflag &= ~(tcflag_t)ICANON; /* the last line may have no end */
    hidden.c_cc[VMIN] = 1;
    if (known)
        (void)tcsetattr(STDIN_FILENO, TCSANOW, &hidden);
    for (int byte; n + 1 < size && (byte = st_terminal_read(PASTE_MS)) > 0;)
        out[n++] = (char)byte;
    out[n] = '\0';
    if (known)
        (void)tcsetattr(STDIN_FILENO, TCSANOW, &shown);
    (void)st_fd_write(STDERR_FILENO, ST_STR("\n"));
}

struct st_local_time st_local_time(uint64_t ms)
{
    struct st_local_time out = {""};
    time_t seconds = (time_t)(ms / 1000);
    struct tm parts;
    if (localtime_r(&seconds, &parts) != NULL)
        (void)strftime(out.text, sizeof out.text, "%Y-%m-%d %H:%M:%S", &parts);
    return out;
}

int64_t st_local_offset_s(int64_t utc_s)
{
    time_t seconds = (time_t)utc_s;
    struct tm parts;
    tzset();
    return localtime_r(&seconds, &parts) != NULL ? parts.tm_gmtoff : 0;
}
