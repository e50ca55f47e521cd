/* notify_main.c - the sender's process. */
#include "actions/machine/notify_stop.h"
#include "actions/output/escapes_and_times.h"
#include "base/os/other_process.h"
#include "base/os/process.h"
#include "base/os/this_process.h"
#include "frontends/notify/notify.h"

#include <signal.h>
#include <stdlib.h>
#include <sys/param.h>

#define SENDER      "--notify"
#define LAST_SENDER "--notify-last"

/* The sender polls, because an agent's silence or death writes nothing. After a look it rests this
 * many times as long, within these bounds. */
#define REST_FACTOR 100
#define REST_MS_MIN 1000
#define REST_MS_MAX 15000
/* Most services never get a target, so their sender looks for one only this often. */
#define REST_MS_WITHOUT_TARGET 5000

static volatile sig_atomic_t ending;

/* The sender finishes its event first. Otherwise the next sender would repeat it. */
static void end_soon(int number)
{
    ending = number;
}

/* The signal to end also ends the sleep. */
static void rest(uint64_t wanted_ms)
{
    uint64_t rest_ms = MIN(MAX(wanted_ms, REST_MS_MIN), REST_MS_MAX);
    if (!ending)
        st_sleep_ms(rest_ms);
}

/* Sends at most one event to each target. Returns whether it has sent any. */
static bool send_round(struct notifier *n)
{
    (void)page_link_read(n->state_dir, &n->link); /* a server may have started since */
    json_auto_t *targets = notify_targets(&n->link);
    if (json_array_size(targets) == 0) {
        n->rest_ms = REST_MS_WITHOUT_TARGET;
        return false;
    }

    const struct st_env *env = st_env_posix();
    if (n->lock < 0)
        n->lock = env->open(env->ctx, notify_path(&n->link, "sender").text,
                            ST_OPEN_WRITE | ST_OPEN_CREATE);
    if (n->lock < 0 || env->lock_try(env->ctx, n->lock) != 0)
        return false;

    uint64_t start_ms = st_clock_ms(ST_CLOCK_AWAKE);
    bool found = notify_find_events(n, targets);
    n->rest_ms = (st_clock_ms(ST_CLOCK_AWAKE) - start_ms) * REST_FACTOR;

    bool has_sent = false;
    for (size_t i = 0; found && !ending && i < json_array_size(targets); i++) {
        const json_t *target = json_array_get(targets, i);
        has_sent |= notify_advance(n, target, json_object_get(target, "events"));
    }
    if (has_sent)
        rest(0); /* under the lock, so that two senders keep the pace of one */
    return has_sent;
}

static void send_all(struct notifier *n, bool is_last)
{
    st_on_end_signals(end_soon);
    while (!ending) {
        bool has_sent = send_round(n);
        if (json_object_size(n->unsaved) == 0)
            st_fd_close(&n->lock);
        if (has_sent)
            continue;
        if (is_last)
            return;
        rest(n->rest_ms);
    }
}

static bool send_test(struct notifier *n, const char *number)
{
    struct notify_error error = {.text = "it was removed"};
    json_int_t id = strtoll(number, NULL, 10);
    json_auto_t *target = notify_read(notify_file(&n->link, id, "target").text);
    json_auto_t *event = notify_event("test", "", json_string("this is a test of `strata notify`"));
    (void)notify_find_events(n, NULL); /* for the machine's name */
    bool sent = target != NULL && notify_send(n, target, event, &error);
    if (sent) {
        (void)st_file_remove(notify_stop_file(&n->link, id).text);
    } else {
        char line[sizeof error.text]; /* it quotes the server */
        out_clean(error.text, line, sizeof line);
        (void)fputs(line, stderr);
    }
    return sent;
}

bool notify_main(int argc, char **argv, int *status)
{
    bool test = argc == 5 && strcmp(argv[1], NOTIFY_TEST) == 0;
    bool is_sender = argc == 4 && strcmp(argv[1], SENDER) == 0;
    bool is_last = argc == 4 && strcmp(argv[1], LAST_SENDER) == 0;
    if (!test && !is_sender && !is_last)
        return false;
    json_auto_t *unsaved = json_object();
    struct notifier n = {.tree = argv[2], .state_dir = argv[3], .unsaved = unsaved, .lock = -1};
    (void)page_link_read(n.state_dir, &n.link);
    st_end_on_closed_pipe(false);
    *status = 0;
    if (!test)
        send_all(&n, is_last);
    else if (!send_test(&n, argv[4]))
        *status = 1;
    return true;
}

/* --- in the service --------------------------------------------------------------------------- */

static struct st_process sender;
static bool started;

struct st_pathname notify_program(void)
{
    struct st_pathname own = {""};
    (void)st_program_path(own.text);
    return own;
}

void notify_end_inherited(void)
{
    ST_ASSERT(!started);
    st_inherited_children_end(SENDER);
}

void notify_start(const char *program, const char *tree, const char *state_dir)
{
    if (started && !st_process_ended(&sender))
        return;
    if (started)
        st_process_finish(&sender);
    const char *const argv[] = {program, SENDER, tree, state_dir, NULL};
    sender = (struct st_process){.kind = ST_PROCESS_DETACHED, .argv = argv};
    started = st_process_start(&sender);
    sender.argv = NULL;
}

void notify_finish(const char *program, const char *tree, const char *state_dir)
{
    if (started)
        st_process_end(&sender, NOTIFY_SECONDS_MAX * 1000ULL);
    started = false;
    const char *const argv[] = {program, LAST_SENDER, tree, state_dir, NULL};
    (void)st_process_run(&(struct st_process){.kind = ST_PROCESS_DETACHED, .argv = argv});
}
