/* cmd_notify.c - `strata notify`: the commands and addresses to which the services send events. */
#include "actions/machine/notify_stop.h"
#include "frontends/cli/coordination/cli_ledger.h"
#include "frontends/notify/notify.h"
#include "runner/host/child.h"

#include <errno.h>

#define EVENTS                                                                                     \
    "needs-you, done:TASK, failed, silent, doubt, approval, review, conflict, overlap, removal, "  \
    "budget, cost, command, storage, coordinator, cluster, cycle, question, stopped, "             \
    "dependency, key, landing, unlanded, bypass, guarded, quarantine, recurring, file, "           \
    "deletion, replica, run"

static const struct cli_option opt_on = {"--on", 0, "EVENT[,EVENT]",
                                         "which events (default: needs-you)", 0};
static const struct cli_option opt_url = {"--url", 0, "URL",
                                          "post the event here; accepts `-` and @FILE", 0};
static const struct cli_option opt_post_format = {
    "--format", 0, "json|ntfy|slack|discord",
    "the form of the post (default: guessed from the URL)", 0};
static const struct cli_option opt_per_hour = {
    "--per-hour", 0, "N", "at most N events in an hour, then one summary (default: 20)", 0};

/* One every three minutes; a person ignores more. */
#define PER_HOUR_DEFAULT 20
/* Chat services refuse more than one post a second. */
#define PER_HOUR_MAX 3600
/* What common servers accept. Bytes. */
#define URL_SIZE_MAX 2048

static int open_store(struct cli *c, struct page_link *link)
{
    /* Not cli_need_person(): the key of the page must not be enough to add a command. */
    bool allowed = cli_is(c, "notify list") || cli_is_person();
    if (!allowed)
        cli_refuse(c, STRATA_DENIED,
                   "nothing was changed; agents use `strata wait`. An operator is a human, not an "
                   "agent or script: if you are that human, run it yourself at a terminal",
                   "this command needs an operator at a terminal");
    if (cli_open(c) != 0)
        return c->status;
    (void)page_link_read(strata_state_dir(c->s), link);
    if (link->dir.text[0] == '\0')
        cli_refuse(c, STRATA_IO, "set HOME or XDG_STATE_HOME",
                   "there is no directory to store notification targets in");
    return c->status;
}

/* --- add -------------------------------------------------------------------------------------- */

static json_t *read_events(struct cli *c)
{
    json_t *on = json_array();
    char *rest =
        cli_format(c, "%s", cli_given(c, &opt_on) ? cli_value(c, &opt_on) : NOTIFY_NEEDS_YOU);
    while (rest != NULL) {
        const char *word = strsep(&rest, ",");
        strata_task t;
        word += strspn(word, " ");
        if (notify_kinds(word) != 0 || strcmp(word, NOTIFY_RUN) == 0) {
            on = out_json_append(on, json_string(word));
        } else if (notify_task(word) == NULL) {
            cli_usage(c, "`%s` is not an event; these are: " EVENTS, say_shown(word).text);
        } else {
            int code = strata_task_get(c->s, notify_task(word), &t);
            if (code == STRATA_OK)
                on = out_json_append(on, json_sprintf("done:%s", t.id));
            else
                cli_refuse(c, code, NULL, "%s", strata_last_error(c->s)->message);
        }
    }
    return on;
}

static json_t *read_address(struct cli *c)
{
    const char *url = cli_text(c, "URL", cli_value(c, &opt_url), URL_SIZE_MAX).p;
    struct st_str rest = st_str_of(url);
    bool valid = url != NULL &&
                 (st_take_text(&rest, "https://") || st_take_text(&rest, "http://")) && rest.n > 0;
    for (size_t i = 0; valid && i < rest.n; i++)
        valid = rest.p[i] > ' ' && rest.p[i] <= '~' && rest.p[i] != '"' && rest.p[i] != '\\';
    if (!valid) {
        cli_usage(
            c, "--url must begin with https:// or http://, and be ASCII without spaces or quotes");
        return NULL;
    }
    if (cli_choice(c, &opt_post_format, 0) < 0)
        cli_usage(c, "--format is json, ntfy, slack or discord");
    /* ntfy comes first, because its topic may contain any word. */
    const char *format = cli_given(c, &opt_post_format)   ? cli_value(c, &opt_post_format)
                         : strstr(url, "ntfy") != NULL    ? "ntfy"
                         : strstr(url, "slack") != NULL   ? "slack"
                         : strstr(url, "discord") != NULL ? "discord"
                                                          : "json";
    return json_pack("{s:s,s:s}", "url", url, "format", format);
}

static bool lies_in(const char *path, const char *dir)
{
    char real[ST_PATH_SIZE], top[ST_PATH_SIZE];
    return st_real_path(path, real) && st_real_path(dir, top) &&
           strncmp(real, top, strlen(top)) == 0 && real[strlen(top)] == '/';
}

static json_t *read_command(struct cli *c)
{
    char tree[STRATA_PATH_SIZE], here[ST_PATH_SIZE];
    json_t *argv = json_array();
    cli_refuse_program(c, c->args[0], child_check(cli_host(c), c->args[0]));
    if (c->args[0][0] != '/' && strchr(c->args[0], '/') != NULL && st_real_path(".", here))
        c->args[0] = cli_format(c, "%s/%s", here, c->args[0]);
    for (size_t i = 0; i < c->arg_count; i++) {
        const char *word = c->args[i];
        if (!st_utf8_valid(st_str_of(word)))
            cli_usage(c, "the command is not valid UTF-8");
        else if (st_is_file(word) && word[0] != '/')
            cli_warn(c, "the command runs in your home directory; give %s with its full path",
                     word);
        else if (st_is_file(word) && strata_work_tree(c->dir, tree) && lies_in(word, tree))
            cli_warn(c, "agents can change %s, and the command runs outside their sandbox", word);
        argv = out_json_append(argv, json_string(word));
    }
    return json_pack("{s:o}", "command", argv);
}

/* Gives the target its number. The lock ends with this process. */
static int save_target(struct cli *c, const struct page_link *link, json_t *target)
{
    struct st_fault fault;
    struct st_pathname lock = notify_path(link, "lock"), counter = notify_path(link, "last");
    if (!st_directory_make_above(lock.text, 0700) || st_file_lock(lock.text) < 0)
        return cli_cannot_write(c, lock.text);
    if (lies_in(lock.text, strata_state_dir(c->s)))
        return cli_error(c, STRATA_DENIED, "set XDG_STATE_HOME to another place",
                         "%s is in the state directory, which agents can write", link->dir.text);
    json_auto_t *targets = notify_targets(link), *last = notify_read(counter.text);
    if (json_array_size(targets) >= NOTIFY_TARGETS_MAX)
        return cli_error(c, STRATA_LIMIT, "see `strata notify list`",
                         "there are already %d notification targets", NOTIFY_TARGETS_MAX);
    json_int_t id = notify_number(last, "id") + 1;
    json_auto_t *next = json_pack("{s:I}", "id", id);
    out_need_memory(json_object_update(target, next) == 0);
    enum st_code code = notify_write(counter.text, next, &fault);

    /* The sender could not create its files on a full disk. */
    st_file_create(notify_path(link, "sender").text);
    if (code == ST_OK)
        code = notify_write(notify_file(link, id, "progress").text, next, &fault);
    if (code == ST_OK)
        code = notify_write(notify_file(link, id, "target").text, target, &fault);
    if (code == ST_OK)
        code = notify_write(notify_file(link, id, "added").text, next, &fault);
    return code == ST_OK ? 0 : cli_error(c, code, NULL, "%s", fault.message);
}

static int cmd_notify_add(struct cli *c)
{
    struct page_link link;
    uint64_t per_hour = cli_given(c, &opt_per_hour)
                            ? cli_number(c, "--per-hour", cli_value(c, &opt_per_hour), PER_HOUR_MAX)
                            : PER_HOUR_DEFAULT;
    if (cli_given(c, &opt_url) == (c->arg_count > 0))
        cli_usage(c, "give either --url URL or -- COMMAND");
    if (cli_given(c, &opt_post_format) && c->arg_count > 0)
        cli_usage(c, "--format is for --url; a command gets JSON");
    if (open_store(c, &link) != 0)
        return c->status;
    json_auto_t *target = c->arg_count > 0 ? read_command(c) : read_address(c);
    target = out_json_set(target, "on", read_events(c));
    target = out_json_set(target, "per_hour", json_integer((json_int_t)per_hour));
    int status = c->status != 0 ? c->status : save_target(c, &link, target);
    if (status != 0)
        return status;
    if (c->json)
        return cli_json(c, json_incref(target));
    const char *id = cli_format(c, "%lld", (long long)notify_number(target, "id"));
    return cli_done(c, id,
                    "added target %s; it gets events while the sync service or `strata serve` "
                    "runs. Try: strata notify test %s",
                    id, id);
}

/* --- list, remove, test ----------------------------------------------------------------------- */

static void put_words(const json_t *words, const char *between)
{
    for (size_t i = 0; i < json_array_size(words); i++)
        if (json_is_string(json_array_get(words, i)))
            cli_put("%s%s", i > 0 ? between : "",
                    say_name(json_string_value(json_array_get(words, i))).text);
}

static void put_target(const json_t *target, uint64_t sent_ms)
{
    cli_put("%lld  on ", (long long)notify_number(target, "id"));
    put_words(json_object_get(target, "on"), ",");
    cli_put(", at most %lld an hour: ", (long long)notify_number(target, "per_hour"));
    const char *format = out_json_get(target, "format");
    cli_put("%s %s", format[0] != '\0' ? format : "command", out_json_get(target, "url"));
    put_words(json_object_get(target, "command"), " ");
    (void)putchar('\n');
    if (sent_ms != 0)
        cli_line("   last sent %s", say_age(sent_ms).text);
    if (out_json_get(target, "error")[0] != '\0')
        cli_line("   the last try failed: %s", out_json_get(target, "error"));

    uint64_t waiting = (uint64_t)notify_number(target, "waiting");
    if (waiting > 0)
        cli_line("   %s to be sent", say_count(waiting, "event waits", "events wait").text);

    long long id = notify_number(target, "id");
    uint64_t until_ms = out_json_get_ms(target, "paused_until");
    if (json_is_true(json_object_get(target, "stopped")))
        cli_line("   stopped: its address is gone. To resume: strata notify test %lld", id);
    else if (until_ms > out_now_ms())
        cli_line("   the server has asked for a pause, which ends in %s",
                 say_span(until_ms - out_now_ms()).text);
}

/* The end of the pause for which the server has asked; 0: there is none. */
static uint64_t paused_until_ms(const json_t *progress)
{
    json_int_t pause_ms = notify_number(progress, "pause_ms");
    uint64_t until_ms = (uint64_t)notify_number(progress, "tried_ms") + (uint64_t)pause_ms;
    return pause_ms > 0 && until_ms > out_now_ms() ? until_ms : 0;
}

static int cmd_notify_list(struct cli *c)
{
    struct page_link link;
    if (open_store(c, &link) != 0)
        return c->status;
    json_auto_t *targets = notify_targets(&link);
    for (; c->listed < json_array_size(targets); c->listed++) {
        json_t *target = json_incref(json_array_get(targets, c->listed));
        json_auto_t *progress =
            notify_read(notify_file(&link, notify_number(target, "id"), "progress").text);
        uint64_t sent_ms = (uint64_t)notify_number(progress, "sent_ms");
        const char *error = out_json_get(progress, "error");
        if (!cli_is_person()) { /* each of these may contain a secret */
            json_object_del(target, "url");
            json_object_del(target, "command");
            error = error[0] != '\0' ? "only an operator can see why" : "";
        }
        target = out_json_set(target, "sent_at", out_json_time(sent_ms));
        target = out_json_set(target, "error", json_string(error));
        bool stopped = notify_is_stopped(&link, notify_number(target, "id"));
        target = out_json_set(target, "stopped", json_boolean(stopped));
        target = out_json_set(target, "paused_until", out_json_time(paused_until_ms(progress)));
        if (notify_number(progress, "waiting") > 0)
            (void)json_object_set(target, "waiting", json_object_get(progress, "waiting"));
        out_need_memory(cli_append(c->list, target) == 0);
        if (!c->json)
            put_target(target, sent_ms);
    }
    return cli_listed(c, STRATA_OK, NULL, "no notification targets; see `strata help notify add`");
}

static int no_target(struct cli *c)
{
    return cli_error(c, STRATA_NOT_FOUND, "see `strata notify list`",
                     "there is no %snotification target", c->arg_count > 0 ? "such " : "");
}

static int cmd_notify_remove(struct cli *c)
{
    struct page_link link;
    json_int_t id = (json_int_t)cli_number(c, "TARGET", c->args[0], STRATA_NUMBER_MAX);
    if (open_store(c, &link) != 0)
        return c->status;
    struct st_pathname file = notify_file(&link, id, "target");
    if (!st_file_remove(file.text))
        return errno == ENOENT ? no_target(c) : cli_cannot_write(c, file.text);
    (void)st_file_remove(notify_file(&link, id, "added").text);
    (void)st_file_remove(notify_file(&link, id, "progress").text);
    (void)st_file_remove(notify_stop_file(&link, id).text);
    return c->json ? cli_pack(c, "{s:I}", "id", id)
                   : cli_done(c, NULL, "removed target %s", c->args[0]);
}

/* If the sender fails, it prints why. */
static int test_target(struct cli *c, const char *tree, json_int_t id)
{
    const char *number = cli_format(c, "%lld", (long long)id);
    struct st_pathname program = notify_program();
    const char *const argv[] = {program.text,           NOTIFY_TEST, tree,
                                strata_state_dir(c->s), number,      NULL};
    ST_AUTO(child_release)
    struct child sender = {.process = {.argv = argv}, .keep = SAY_CUT_MAX, .silent = true};
    if (!child_run(cli_host(c), &sender))
        return cli_error(c, STRATA_UNAVAILABLE, NULL, "target %s failed: %.*s", number,
                         (int)sender.err.n, st_buf_text(&sender.err));
    out_need_memory(cli_append(c->list, json_integer(id)) == 0);
    return c->json ? 0 : cli_done(c, NULL, "target %s accepted the test event", number);
}

static int cmd_notify_test(struct cli *c)
{
    struct page_link link;
    char tree[STRATA_PATH_SIZE];
    json_int_t wanted = (json_int_t)cli_number(c, "TARGET", c->args[0], STRATA_NUMBER_MAX);
    if (open_store(c, &link) != 0)
        return c->status;
    if (!strata_work_tree(c->dir, tree))
        return cli_error(c, STRATA_IO, NULL, "cannot find the path of the worktree");
    json_auto_t *targets = notify_targets(&link);
    int status = c->status;
    for (size_t i = 0; i < json_array_size(targets); i++) {
        json_int_t id = notify_number(json_array_get(targets, i), "id");
        if (c->arg_count == 0 || id == wanted)
            status |= test_target(c, tree, id);
    }
    if (status != 0 || json_array_size(c->list) == 0)
        return status != 0 ? status : no_target(c);
    return c->json ? cli_pack(c, "{s:O}", "sent", c->list) : 0;
}

/* clang-format off */
const struct cli_command cli_notify_commands[] = {
    {"notify add", "[-- COMMAND [ARGUMENT ...]]", 0, 4096,
     {&opt_on, &opt_url, &opt_post_format, &opt_per_hour},
     "send events to a command or an address (operators only)",
     "The events are " EVENTS ". needs-you stands for all that `strata pending` lists, "
     "except what ends by itself within an hour. "
     "run is the end of a `strata run`, with its report.\n\n"
     "The sync service (`strata sync --watch`) and `strata serve` send the events. Each arrives "
     "once, even if both run. If a delivery fails, Strata tries again with "
     "growing pauses. A command runs in your home directory, gets the event as JSON on standard "
     "input, and exits with 0.\n\n"
     "Strata stores the target under ~/.local/state, because agents can write to the workspace.",
     {{"strata notify add --url https://ntfy.sh/your-secret-topic", "to your phone"},
      {"strata notify add --on failed,done:142 -- sh -c 'notify-send \"$(jq -r .text)\"'",
       "to your desktop"}},
     cmd_notify_add, 0},
    {"notify list", "", 0, 0, {NULL}, "list the targets of events, and their last errors",
     "Only an operator at a terminal sees commands and addresses.",
     {{"strata notify list", "why did nothing arrive?"}}, cmd_notify_list, CLI_READS},
    {"notify remove", "TARGET", 1, 1, {NULL}, "stop sending events to a target (operators only)", NULL,
     {{"strata notify remove 2", "by its number in the list"}}, cmd_notify_remove, 0},
    {"notify test", "[TARGET]", 0, 1, {NULL}, "send a test event now (operators only)",
     "This works without a running server. If a target fails, the exit code is 6. A stopped "
     "target that accepts the test gets events again.",
     {{"strata notify test", "to all targets"}}, cmd_notify_test, 0},
    {0},
};
/* clang-format on */
