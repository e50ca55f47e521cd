/*
 * cmd_once.c - `strata once`: runs a command at most once across all agents and restarts, keeps
 * what it printed, and gives that back to every later caller. `strata spend` adds an amount.
 *
 * engine/strong/rules/once_result.h says what is kept.
 *
 * A server cannot see this process. So through STRATA_URL, the run has a term. After the term, the
 * operation is in doubt and may be run again, so the command must not outlive it.
 *
 * Exit: the command's own status, also for a repeat; Strata's are 110 plus the code.
 */
#include "actions/dispatch/parse_times.h"
#include "actions/output/evidence.h"
#include "actions/output/once_advice.h"
#include "actions/remote/remote_settings.h"
#include "api/internal/front_files.h"
#include "api/internal/git_remotes.h"
#include "api/internal/giving_up.h"
#include "api/internal/inherited_grants.h"
#include "api/internal/ledger_home.h"
#include "api/internal/once_keys.h"
#include "api/internal/record_screen.h"
#include "api/internal/remote_ledger.h"
#include "base/os/this_process.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"
#include "engine/privacy/secret_formats.h"
#include "frontends/cli/common/typed_numbers.h"
#include "frontends/cli/coordination/once_output.h"
#include "frontends/cli/coordination/portable_arguments.h"
#include "runner/host/child.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

static const struct cli_option opt_private = {
    "--private", 0, NULL, "record only a hash of the action, for example if it contains a secret",
    0};
static const struct cli_option opt_private_output = {
    "--private-output", 0, NULL, "show the output, but save only the exit code", 0};
static const struct cli_option opt_pruned_ok = {
    "--pruned-ok", 0, NULL,
    "exit with 0 if the key had succeeded, and its output is pruned or was not saved", 0};
static const struct cli_option opt_timeout = {
    "--timeout", 0, "DURATION", "stop the command after this time; its outcome is then unknown", 0};
static const struct cli_option opt_nothing_on = {"--nothing-happened-on", 0, "STATUS[,STATUS]",
                                                 "exit codes that mean that nothing happened", 0};
static const struct cli_option opt_check = {
    "--check", 0, "COMMAND",
    "with --class queryable: a shell command that exits with 0 if the action happened", 0};

static const struct cli_option opt_retries = {
    "--retry", 0, "N", "run it again if nothing happened, up to N more times in this call", 0};
static const struct cli_option opt_retry_pause = {
    "--retry-in", 0, "DURATION", "the pause before the first retry (default: 1s)", 0};
static const struct cli_option opt_once_per = {
    "--per", 0, "PERIOD", "run it once in each hour, day, week, month, or duration such as 15m", 0};
static const struct cli_option opt_period_zone = {
    "--tz", 0, "ZONE", "with --per: the time zone; default: that of the key's first use", 0};
static const struct cli_option opt_up_to = {
    "--up-to", 0, NULL, "the amount is the most that it can cost; settle the real cost afterwards",
    0};

static const struct cli_option opt_run_term = {
    "--term", 0, "DURATION",
    "with STRATA_URL: stop the command if the server is away for this long; default: 2m", 0};

/* Long enough for a restart of the server. A job that vanishes is noticed after this time. */
#define TERM_MS_DEFAULT  120000
#define TERM_MS_MIN      1000
#define RENEWALS_IN_TERM 8
/* Far below the five minutes of silence after which a machine counts as gone. */
#define PRESENCE_TICK_MS 20000

/* With the default pauses, this many retries take most of a day. */
#define RETRIES_MAX      1000
#define PAUSE_MS_DEFAULT 1000
/* Pauses double until they reach this: a service that is back should not wait much longer. */
#define PAUSE_MS_LONG 60000

/* Interval between checks of another process's run. Milliseconds. */
#define POLL_MS        50
#define POLL_SERVER_MS 500

/* Statuses of --nothing-happened-on; one program has no more ways to say no. */
#define NOTHING_MAX 16

/* Time limit of a check command. Milliseconds. */
#define CHECK_MS_MAX 60000

/* How long an executor that is cut off from its cluster keeps its result. Then a person is faster. */
#define REPORT_PATIENCE_MS (10ull * 60 * 1000)
#define REPORT_PAUSE_MS    500
/* A result outlasts a refusal in this replica, but a long output does not. So that waits a little for its end. */
#define REFUSAL_PATIENCE_MS 15000

/* Cron calls only once in a period. So --per outlasts the restart of a host, or a laptop's search for a network. */
#define PERIOD_PATIENCE_MS (5ull * 60 * 1000)
/* The pauses in an outage grow with it, between these bounds. */
#define OUTAGE_PAUSE_MS_MIN 500
#define OUTAGE_PAUSE_MS_MAX 15000

struct once {
    struct cli *c;
    const char *key;
    strata_op_request request;
    uint64_t portable;       /* see st_op_begin_portable() */
    int class;               /* as the ledger has it: from the first caller */
    bool means_nothing[256]; /* by exit status */
    bool cost_unknown;       /* a spend has failed, and may or may not have paid */
    bool refused;            /* our last run ended with such a status, and that is recorded */

    /* The period is that of the call, however long it waits or retries. */
    int per; /* -1: the key is for all time */
    char period_key[STRATA_NAME_SIZE_MAX + 1];
    bool has_period_key; /* otherwise that is only a guess, for want of the ledger */
    uint64_t began_ms;   /* on ST_CLOCK_BOOT */

    uint32_t failures;  /* of requests for the key */
    bool was_reachable; /* the ledger answered right after the last of them */

    /* Of our own run. */
    uint64_t token;
    struct child_term term;        /* only with a server */
    uint64_t ended_ms, refused_ms; /* on ST_CLOCK_AWAKE */
    bool has_told_of_outage, has_told_of_move;
    const char
        *output_failure;      /* why its long output could not be saved; NULL: nothing has failed */
    bool came_late;           /* the term was over when the grant arrived */
    struct st_pathname input; /* see st_input_path() */
};

/* --- arguments -------------------------------------------------------------------------------- */

static strata_op_request read_request(struct cli *c)
{
    char here[STRATA_PATH_SIZE];
    strata_op_request request = {
        .size = sizeof request,
        .key = cli_value(c, &opt_key),
        .op_class = cli_choice(c, &opt_class, STRATA_NAKED),
        .valid_for_ms = cli_ms(c, &opt_valid_for, 0),
        .needs_approval = cli_given(c, &opt_needs_approval),
        .command = cli_given(c, &opt_private) ? "" : cli_shell_line(c, c->args),
        .directory = st_real_path(".", here) ? cli_format(c, "%s", here) : NULL,
        .task = getenv("STRATA_TASK"),
        .term_ms = remote_is_used() ? cli_ms(c, &opt_run_term, TERM_MS_DEFAULT) : 0,
    };

    if (request.op_class < 0)
        cli_usage(c, "--class is naked, keyed, queryable or idempotent, not `%s`",
                  cli_value(c, &opt_class));
    if (request.key == NULL)
        cli_usage(
            c,
            "--key KEY is required: the idempotency key of the action that must not happen twice");
    if (cli_given(c, &opt_valid_for) && request.op_class != STRATA_KEYED)
        cli_usage(c, "--valid-for needs --class keyed");
    if (cli_ms(c, &opt_run_term, TERM_MS_DEFAULT) < TERM_MS_MIN)
        cli_usage(c, "--term must be at least 1s: a shorter lease would expire before its renewal");
    return request;
}

static void read_nothing(struct once *o, char *list)
{
    for (int count = 0; list != NULL && *list != '\0'; count++) {
        if (count == NOTHING_MAX)
            cli_usage(o->c, "--nothing-happened-on takes up to %d exit codes, separated by commas",
                      NOTHING_MAX);
        o->means_nothing[cli_number(o->c, opt_nothing_on.name, strsep(&list, ","), 255)] = true;
    }
    if (o->means_nothing[0])
        cli_usage(o->c, "exit code 0 always means that the action happened");
}

/* --- trouble after the command's end ---------------------------------------------------------- */

/* Strata's own refusal does not count: it may only be the moment between a new URL and its approval. */
static bool host_refuses(strata *s)
{
    struct st_git_refusal refusal = st_remote_ledger_refusal(s);
    return refusal.since_ms != 0 && !st_git_refusal_is_own(&refusal);
}

/* After a request to record the command's end. True: a shared ledger has not answered, and the caller is to ask again. */
static bool pause_before_retry(struct once *o, int code, uint64_t refusal_patience_ms)
{
    struct cli *c = o->c;
    bool is_unanswered =
        code == STRATA_UNAVAILABLE || code == STRATA_OUTCOME_UNKNOWN || code == STRATA_TIMEOUT;
    if (!is_unanswered || c->s == NULL || !strata_ledger_is_shared(c->s))
        return false;

    uint64_t now_ms = st_clock_ms(ST_CLOCK_AWAKE);
    bool is_refused = host_refuses(c->s);
    if (is_refused && o->refused_ms == 0)
        o->refused_ms = now_ms;

    uint64_t refused_for_ms = is_refused ? now_ms - o->refused_ms : 0;
    bool is_final = is_refused && !cli_given(c, &opt_wait) && refused_for_ms >= refusal_patience_ms;
    if (is_final || now_ms - o->ended_ms >= cli_ms(c, &opt_wait, REPORT_PATIENCE_MS))
        return false;

    if (!o->has_told_of_move && st_ledger_has_moved_away(c->s)) {
        o->has_told_of_move = true;
        cli_warn(
            c, "%s has ended, but %s; Strata keeps trying to record that: in another terminal, %s",
            o->key, strata_last_error(c->s)->message, strata_last_error(c->s)->hint);
    } else if (!o->has_told_of_outage) {
        cli_warn(c,
                 "%s has ended, but the shared ledger does not answer; Strata keeps trying to "
                 "record that",
                 o->key);
    }
    o->has_told_of_outage = true;

    /* Each retry of a refused push costs the host a check of its content. */
    st_sleep_ms(MIN(REPORT_PAUSE_MS + refused_for_ms / 2, OUTAGE_PAUSE_MS_MAX));
    return true;
}

/* --- the kept result -------------------------------------------------------------------------- */

/* A private run saves this as its standard error. So each reader of the result learns why it has no
 * output: `pending`, programs, and the replays of earlier versions. */
#define PRIVATE_NOTE "strata: note: its output was not saved, because of --private-output\n"

/* This one is the last line of the saved standard error, if standard output became private by itself. */
#define SECRET_NOTE "strata: note: its output was not saved, because it seems to have a secret\n"

static bool becomes_private(const struct once *o, struct st_str output)
{
    return st_has_secret(output) && st_screen_is_on(o->c->s);
}

static bool has_only_note(const struct st_once_result *kept, struct st_str note)
{
    return kept->out.n == 0 && kept->err.n >= note.n &&
           st_str_equal(st_text_from(kept->err, kept->err.n - note.n), note);
}

/* Why the output has become private by itself. NULL: it has not. */
static const char *why_private(const struct st_once_result *kept)
{
    if (has_only_note(kept, ST_STR(ST_ONCE_WITHHELD_NOTE)))
        return "the remote was public";
    return has_only_note(kept, ST_STR(SECRET_NOTE)) ? "it seems to have a secret" : NULL;
}

/* Leaves in *kept what fits the result. A repeated part changes nothing, so each attempt begins with the first. */
static void save_long_output(struct once *o, uint64_t token, struct st_once_result *kept)
{
    struct st_str rest = once_output_split(kept, token != 0);
    if (rest.n == 0)
        return;

    int code = once_output_save(o->c->s, o->key, token, rest);
    while (pause_before_retry(o, code, REFUSAL_PATIENCE_MS))
        code = once_output_save(o->c->s, o->key, token, rest);
    if (code == STRATA_OK)
        return;

    kept->cut = ST_ONCE_OUT_CUT;
    o->output_failure = cli_format(o->c, "%s", reach_last_error(o->c->s)->message);
}

/* `token` is that of the run, or 0 for a check. */
static struct st_buf result_make(struct once *o, const struct child *child, uint64_t token)
{
    struct st_once_result kept = {child->process.status, 0, st_buf_str(&child->out),
                                  st_buf_str(&child->err)};
    if (kept.err.n > ST_ONCE_STREAM_SIZE_MAX || child->err.failed)
        kept.cut = ST_ONCE_ERR_CUT;
    bool is_incomplete = child->out.failed || child->process.read_error != 0;
    if (is_incomplete || child->process.has_endless_output)
        kept.cut = ST_ONCE_OUT_CUT;
    if (is_incomplete && !cli_given(o->c, &opt_private_output))
        o->output_failure = "it could not be read whole";
    kept.err.n = MIN(kept.err.n, ST_ONCE_STREAM_SIZE_MAX);

    struct st_str note = ST_STR("");
    if (cli_given(o->c, &opt_private_output))
        kept = (struct st_once_result){.exit = kept.exit, .err = ST_STR(PRIVATE_NOTE)};

    /* A program would take masked output for the real one. So later callers get none. */
    if (becomes_private(o, kept.out)) {
        cli_note(o->c, "the output of %s seems to have a secret, so it is not saved", o->key);
        kept.out.n = 0;
        note = ST_STR(SECRET_NOTE);
    }
    save_long_output(o, token, &kept);

    struct st_buf result = {.alloc = st_alloc_libc()};
    st_buf_add_text(&result, cli_format(o->c, ST_ONCE_RESULT_OPENING "%d out=%zu err=%zu cut=%u\n",
                                        kept.exit, kept.out.n, kept.err.n + note.n, kept.cut));
    st_buf_add_str(&result, kept.out);
    size_t err_at = result.n;
    st_buf_add_str(&result, kept.err);
    if (!result.failed && st_screen_is_on(o->c->s))
        st_secrets_mask(result.p + err_at, kept.err.n);
    st_buf_add_str(&result, note);
    return result;
}

/* A script would take a part of the output for all of it. So it gets none, and must say that it needs none. */
static int replay_without_output(struct once *o, const char *ran, int status, const char *why)
{
    struct cli *c = o->c;
    const char *text = cli_format(c, "not run again: %s %s (%s), but its output %s", o->key,
                                  status == 0 ? "had succeeded" : "had failed", ran, why);
    if (cli_given(c, &opt_private_output) || (status == 0 && cli_given(c, &opt_pruned_ok))) {
        cli_note(c, "%s", text);
        return status;
    }

    const char *hint = "do not use another key; with --pruned-ok or --private-output, this call "
                       "exits with 0, without the output";
    return cli_error(c, STRATA_CONFLICT, status == 0 ? hint : once_again(o->key).text, "%s", text);
}

static int replay(struct once *o, const strata_operation *op)
{
    struct st_once_result k;
    char stamp[OUT_STAMP_SIZE];
    out_stamp(op->ended_ms, stamp);
    const char *holder = cli_format(o->c, "%s", out_holder(op->holder));
    if (!out_once_result(op, &k)) {
        if (out_result_is_cut(op))
            return replay_without_output(o, stamp, 0, "was too long to save");

        cli_note(o->c, "not run again: %s was done %s (%s)%s%s; %s", o->key, stamp, holder,
                 op->evidence[0] != '\0' ? ": " : "", op->evidence,
                 op->result_size > 0 ? "this is its result" : "no output of it was kept");
        fwrite(op->result, 1, op->result_size, stdout);
        return 0;
    }

    const char *ran = cli_format(o->c, "%s, %s, exit %d", stamp, holder, k.exit);
    if (why_private(&k) != NULL)
        return replay_without_output(
            o, ran, k.exit, cli_format(o->c, "was not saved, because %s", why_private(&k)));
    if (k.cut == ST_ONCE_OUT_CUT)
        return replay_without_output(
            o, ran, k.exit, "could not be saved whole; `strata op show` has the beginning");

    /* Reading a part ends the loan of the result. */
    ST_AUTO(st_buf_release) struct st_buf out = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf err = st_buf_new();
    st_buf_add_str(&out, k.out);
    st_buf_add_str(&err, k.err);
    int code = STRATA_OK;
    if ((k.cut & ST_ONCE_OUT_CONTINUES) != 0)
        code = once_output_load(o->c->s, op->token, &out);
    if (code == STRATA_NOT_FOUND)
        return replay_without_output(o, ran, k.exit, "has been pruned");
    if (code != STRATA_OK)
        return cli_fail(o->c, code);
    out_need_memory(!out.failed && !err.failed);
    k.out = st_buf_str(&out);
    k.err = st_buf_str(&err);

    /* Scripts take one line of standard error for the note, and the rest for the command's. */
    const char *failed = "";
    if (k.exit != 0 && cli_given(o->c, &opt_nothing_on))
        failed = cli_format(o->c, "; %s", once_again(o->key).text);
    else if (k.exit != 0)
        failed =
            cli_format(o->c,
                       "; if that exit code means that nothing happened, `--nothing-happened-on %d "
                       "--retry 0` lets a rerun retry future failures; for this one, %s",
                       k.exit, once_again(o->key).text);
    bool is_private = k.out.n == 0 && st_str_equal(k.err, ST_STR(PRIVATE_NOTE));
    cli_note(o->c, "not run again: %s ran %s (%s, exit %d)%s%s", o->key, stamp, holder, k.exit,
             is_private ? "" : "; this is its output", failed);
    fwrite(k.out.p, 1, k.out.n, stdout);
    (void)cli_flush(o->c);
    fwrite(k.err.p, 1, k.err.n, stderr);
    if ((k.cut & ST_ONCE_ERR_CUT) != 0)
        cli_warn(o->c, "its standard error was longer than what is kept");
    return k.exit;
}

/* --- running ---------------------------------------------------------------------------------- */

static const char *advice_in_doubt(const struct once *o)
{
    if (o->class == STRATA_IDEMPOTENT || o->class == STRATA_KEYED)
        return "do not use another key; the next call with this one runs it again, as its class "
               "allows";
    if (o->class == STRATA_QUERYABLE && cli_given(o->c, &opt_check))
        return "do not use another key; repeat this call, and its check looks up what happened";
    return ONCE_ADVICE_IN_DOUBT;
}

/* Of our own run, which has ended. */
static int in_doubt(struct once *o, const char *why)
{
    return cli_error(o->c, STRATA_OUTCOME_UNKNOWN, advice_in_doubt(o), "%s: %s", o->key, why);
}

/* Reports a result or, with a proof, that nothing happened. */
static int record_end(struct once *o, uint64_t token, int executor, const char *proof,
                      struct st_str result)
{
    struct cli *c = o->c;
    for (;;) {
        int code = o->cost_unknown ? reach_spend_make_unknown(c->s, o->key) : STRATA_OK;
        if (code == STRATA_OK)
            code = proof != NULL ? reach_op_refuse(c->s, o->key, token, proof, executor)
                                 : reach_op_report(c->s, o->key, token, result, executor);
        if (!pause_before_retry(o, code, 0))
            return code;
    }
}

/* A script may rely on the replay, so it has to hear that there will be none. */
static int status_without_output(struct once *o, int status)
{
    const char *text = cli_format(o->c,
                                  "%s has run (exit code %d), but its output could not be saved, "
                                  "so later callers get none: %s",
                                  o->key, status, o->output_failure);
    if (status == 0 && !cli_given(o->c, &opt_pruned_ok))
        return cli_error(o->c, STRATA_CONFLICT,
                         "do not use another key; with --pruned-ok, this exits with 0", "%s", text);

    cli_warn(o->c, "%s", text);
    return status;
}

/* The command has ended, or never began. */
static int finish(struct once *o, uint64_t token, int executor, const struct child *child)
{
    struct cli *c = o->c;
    const struct st_process *p = &child->process;
    int code;
    if (p->error != 0) {
        char *proof = cli_format(c, "the command could not be executed: %s", strerror(p->error));
        code = record_end(o, token, executor, proof, ST_STR(""));
        int status = cli_error(c, st_machine_failed(p->error) ? STRATA_IO : STRATA_USAGE,
                               "nothing happened", "%s", proof);
        return code == STRATA_OK ? status : cli_exit(c, code);
    }
    if (o->came_late) {
        const char *proof = "its lease expired before the command could start";
        code = record_end(o, token, executor, proof, ST_STR(""));
        if (code != STRATA_OK)
            return in_doubt(o, "it did not run, but that could not be recorded");
        bool is_free = reach_op_retry(c->s, o->key) == STRATA_OK;
        return cli_error(c, STRATA_UNAVAILABLE,
                         is_free ? "it did not run; ask again with the same key"
                                 : once_again(o->key).text,
                         "%s: %s", o->key, proof);
    }
    if (o->term.lost) {
        (void)reach_op_abandon(c->s, o->key, token, executor);
        return in_doubt(o, "it was stopped, because the server has not renewed its lease; what it "
                           "did until then is unknown");
    }
    if (child->timed_out || p->signal != 0) {
        const char *how = child->timed_out ? "ended after its time-out"
                                           : cli_format(c, "killed (signal %d, %s)", p->signal,
                                                        strsignal(p->signal));
        (void)reach_op_abandon(c->s, o->key, token, executor);
        return in_doubt(o, cli_format(c, "it was %s; what it did until then is unknown", how));
    }
    if (o->means_nothing[(uint8_t)p->status]) {
        code =
            record_end(o, token, executor, cli_format(c, "exit status %d", p->status), ST_STR(""));
        o->refused = code == STRATA_OK && p->forwarded == 0;
    } else {
        struct st_buf result = result_make(o, child, token);
        if (result.failed) {
            st_buf_release(&result);
            st_fd_close(&executor);
            return in_doubt(o, "it ran, but there was no memory to keep its result");
        }
        o->cost_unknown = o->request.budget != NULL && p->status != 0;
        code = record_end(o, token, executor, NULL, st_buf_str(&result));
        st_buf_release(&result);
    }
    if (code == STRATA_OK)
        return o->output_failure != NULL ? status_without_output(o, p->status) : p->status;
    (void)cli_fail(c, code);
    if (st_remote_ledger_owes_result(c->s, token))
        return cli_error(c, STRATA_OUTCOME_UNKNOWN,
                         "do not use another key; when the refusal is over, `strata sync` or the "
                         "same command records the result",
                         "%s: it ran (exit %d), but so far only this replica has its result",
                         o->key, p->status);
    return in_doubt(o, "it ran, but that could not be recorded");
}

static int ask_for_cost(void *c, const strata_spend *x)
{
    if (x->state == STRATA_SPEND_UNSETTLED)
        cli_note(c,
                 "%s %s stay set aside until the real cost is known: strata spend settle %s COST",
                 strata_amount_text(x->set_aside).text, x->unit, say_name(x->key).text);
    return 0;
}

static void renew(void *arg)
{
    struct once *o = arg;
    uint64_t asked_ms = st_clock_ms(ST_CLOCK_BOOT);
    int code = reach_op_renew(o->c->s, o->key, o->token, o->term.ms);
    child_term_renewed(&o->term, code, asked_ms);
}

static void watch_term(struct once *o, uint64_t left_ms, struct child *child)
{
    o->term = child_term_begin(o->request.term_ms, left_ms);
    o->came_late = st_clock_ms(ST_CLOCK_BOOT) >= o->term.until_ms;
    child->term = &o->term;
    child->tick = renew;
    child->tick_arg = o;
    child->tick_ms = o->term.ms / RENEWALS_IN_TERM;
}

/* Other machines know of a running command only by the heartbeats of the background process. So if that
 * has ended, another one has to start. */
static void keep_machine_present(void *arg)
{
    const struct once *o = arg;
    st_remote_ledger_keep_current(o->c->s);
}

static void watch_presence(struct once *o, struct child *child)
{
    child->tick = keep_machine_present;
    child->tick_arg = o;
    child->tick_ms = PRESENCE_TICK_MS;
}

/* In a signal handler. A server has no note of this process, so only its answer can help. */
static bool give_up(void *s)
{
    return s == NULL || st_attempt_give_up(s);
}

/* If a signal has come since the request, frees the key and ends the process. `token` is 0 without a grant. */
static void end_if_asked(struct once *o, uint64_t token, int executor)
{
    strata *s = o->c->s;
    const char *proof = "it was asked to end before the command could start";
    if (!st_postpone_end_finish())
        return;

    if (s != NULL)
        st_attempt_return_key(s, executor);
    else if (token != 0 && reach_op_refuse(s, o->key, token, proof, executor) == STRATA_OK)
        (void)reach_op_retry(s, o->key);
    st_end_as_asked();
}

static int run(struct once *o, uint64_t token, int executor, uint64_t left_ms)
{
    struct reach_output output = reach_output_begin(o->c->s, STRATA_OUTPUT_OPERATION, o->key);
    const char *const environment[] = {
        cli_format(o->c, "STRATA_OP_KEY=%s", o->key),
        cli_format(o->c, "STRATA_FENCE=%" PRIu64, token),
        cli_format(o->c, ST_INHERITED_GRANT "%" PRIu64 "=%s", token, o->key),
        o->request.budget != NULL
            ? cli_format(o->c, "STRATA_AMOUNT=%s", strata_amount_text(o->request.amount).text)
            : NULL,
        NULL};
    struct child child = {
        .process = {.argv = o->c->args,
                    .environment = {environment},
                    .inherit_fd = executor,
                    .joins_job = true,
                    .relays_late_output = true},
        .timeout_ms = cli_ms(o->c, &opt_timeout, 0),
        .keep = ST_ONCE_OUTPUT_SIZE_MAX + 1,
        .output = &output,
    };
    if (cli_given(o->c, &opt_private_output)) {
        reach_output_add(&output, ST_STR(PRIVATE_NOTE));
        child.output = NULL;
    }
    o->token = token;
    if (o->request.term_ms != 0)
        watch_term(o, left_ms, &child);
    else if (st_lib_is_slow(o->c->s))
        watch_presence(o, &child);

    st_grants_follow_redirections(o->c->s);
    cli_notices(o->c);
    end_if_asked(o, token, executor);
    st_attempt_will_start(o->c->s);
    bool succeeded = child_run(cli_host(o->c), &child);
    o->ended_ms = st_clock_ms(ST_CLOCK_AWAKE);
    reach_output_end(&output, succeeded);
    int status = finish(o, token, executor, &child);
    if (o->request.budget != NULL)
        (void)reach_spend_get(o->c->s, o->key, ask_for_cost, o->c);
    child_release(&child);
    return status;
}

/* --- the answers ------------------------------------------------------------------------------ */

static int answer_pruned(struct once *o, const struct once_advice *advice)
{
    static const char *const outcomes[] = {
        [ST_PRUNED_UNKNOWN] = "its exit code was not kept, so --pruned-ok does not apply",
        [ST_PRUNED_SUCCESS] = "it had succeeded, so with --pruned-ok this exits with 0",
        [ST_PRUNED_FAILURE] = "it had failed, so --pruned-ok does not apply",
        [ST_PRUNED_MISMATCH] = "it had different arguments, so --pruned-ok does not apply",
    };
    enum st_pruned_outcome outcome = reach_op_pruned(o->c->s, &o->request, o->portable);
    if (outcome != ST_PRUNED_SUCCESS || !cli_given(o->c, &opt_pruned_ok))
        return cli_error(o->c, STRATA_CONFLICT, advice->next, "not run: %s; %s", advice->state,
                         outcomes[outcome]);

    cli_note(o->c, "not run again: %s had succeeded, and its output has been pruned", o->key);
    return 0;
}

static int answered(struct once *o, const strata_op_answer *a)
{
    if (a->answer == STRATA_OP_REPLAY)
        return replay(o, &a->operation);
    struct once_advice advice = once_advice(o->key, a);
    if (a->answer == STRATA_OP_PRUNED)
        return answer_pruned(o, &advice);
    if (a->answer == STRATA_OP_ENDED && cli_given(o->c, &opt_nothing_on) &&
        !cli_given(o->c, &opt_retries))
        advice.next = cli_format(o->c, "if the command itself said so, --retry 3 runs it again; %s",
                                 advice.next);
    bool later = a->answer == STRATA_OP_BUSY || a->answer == STRATA_OP_APPROVAL;
    int code = a->answer == STRATA_OP_DOUBT ? STRATA_OUTCOME_UNKNOWN
               : later                      ? STRATA_TIMEOUT
                                            : STRATA_CONFLICT;
    return cli_error(o->c, code, advice.next, "%s%s", code == STRATA_CONFLICT ? "not run: " : "",
                     advice.state);
}

/* The output of the check is the result. Only the form of result_make() can say that it was cut, or is private. */
static bool record_check(struct once *o, const char *evidence, const struct child *check)
{
    struct st_str output = st_buf_str(&check->out);
    bool is_private = cli_given(o->c, &opt_private_output) || becomes_private(o, output);
    if (!check->cut && output.n <= ST_ONCE_STREAM_SIZE_MAX && !is_private)
        return reach_op_checked(o->c->s, o->key, evidence, output) == STRATA_OK;

    ST_AUTO(st_buf_release) struct st_buf result = result_make(o, check, 0);
    if (result.failed)
        return false;
    return reach_op_checked(o->c->s, o->key, evidence, st_buf_str(&result)) == STRATA_OK;
}

/* Runs --check for an operation in doubt. True if the action happened, and that is recorded. */
static bool checked(struct once *o)
{
    const char *const argv[] = {"/bin/sh", "-c", cli_value(o->c, &opt_check), NULL};
    const char *const environment[] = {cli_format(o->c, "STRATA_OP_KEY=%s", o->key), NULL};
    struct child child = {
        .process = {.argv = argv, .environment = {environment}, .joins_job = true},
        .timeout_ms = CHECK_MS_MAX,
        .keep = ST_ONCE_STREAM_SIZE_MAX + 1,
        .silent = true};
    char evidence[400];
    out_clean(cli_format(o->c, "the check command ended with 0: %.300s", argv[2]), evidence,
              sizeof evidence);
    bool happened = child_run(cli_host(o->c), &child) && record_check(o, evidence, &child);
    child_release(&child);
    return happened;
}

/* Waiting is a sign of life. */
static void pause_for(const struct once *o, uint64_t ms)
{
    for (uint64_t waited = 0; waited < ms; waited += POLL_MS) {
        strata_agent_sign(o->c->s, "once");
        st_sleep_ms(POLL_MS);
    }
}

/* Only looks, until something changes: the ledger need not be written for that. An error means that
 * the ledger has moved, or that a wait without a limit has lost its Git remote. */
static int await_end(struct once *o, uint64_t start, uint64_t wait_ms)
{
    strata *s = o->c->s;
    if (s != NULL && st_operation_awaits_job(s, o->key))
        cli_note(o->c,
                 "waiting for the CI job %s, which has begun %s; if that job is gone, an operator "
                 "can end the wait with `strata op machine-off`",
                 st_operation_job(s, o->key).name, o->key);

    for (;;) {
        pause_for(o, s != NULL ? POLL_MS : POLL_SERVER_MS);
        int code = st_remote_ledger_await(s, ST_AWAITS_ENTRY);
        bool is_lost = code != STRATA_OK && wait_ms == UINT64_MAX && st_remote_ledger_is_lost(s);
        if (is_lost || (code != STRATA_OK && st_ledger_has_moved_away(s)))
            return code;

        strata_operation op;
        if (reach_op_get(s, o->key, &op) != STRATA_OK)
            return STRATA_OK;
        bool is_open = op.state == STRATA_OP_GRANTED || op.state == STRATA_OP_EXECUTING;
        if (!is_open || !op.alive || st_clock_ms(ST_CLOCK_BOOT) - start >= wait_ms)
            return STRATA_OK;
    }
}

static int find_period(struct once *o)
{
    if (o->per < 0 || o->has_period_key)
        return STRATA_OK;

    struct cli *c = o->c;
    int code =
        reach_op_period_key(c->s, cli_value(c, &opt_key), o->per, cli_value(c, &opt_period_zone),
                            st_clock_ms(ST_CLOCK_BOOT) - o->began_ms, o->period_key);
    o->has_period_key = code == STRATA_OK;
    if (o->has_period_key)
        o->key = o->request.key = o->period_key;
    return code;
}

/* After a request for the key has failed. True: it has paused, and the caller is to ask again. */
static bool outlasts(struct once *o, int code)
{
    /* Only a local replica can free a key whose grant was never answered. */
    strata *s = o->c->s;
    bool is_unanswered = s != NULL && (code == STRATA_OUTCOME_UNKNOWN || code == STRATA_TIMEOUT);
    if (code != STRATA_UNAVAILABLE && !is_unanswered)
        return false;

    /* This comes first, since the process may be killed while it waits. */
    bool is_first = o->failures++ == 0;
    if (is_first && s != NULL)
        st_period_note_missed(s, o->period_key);

    uint64_t patience_ms = cli_ms(o->c, &opt_wait, o->per >= 0 ? PERIOD_PATIENCE_MS : 0);
    uint64_t waited_ms = st_clock_ms(ST_CLOCK_BOOT) - o->began_ms;
    if (waited_ms >= patience_ms)
        return false;
    if (s != NULL &&
        (!strata_ledger_is_shared(s) || st_ledger_has_moved_away(s) || host_refuses(s)))
        return false;

    /* The outage may just have ended. But a ledger that answers twice has refused for another reason. */
    bool is_reachable = s != NULL && !is_unanswered && strata_ledger_catch_up(s, true) == STRATA_OK;
    if (is_reachable && o->was_reachable)
        return false;
    o->was_reachable = is_reachable;
    if (is_reachable)
        return true;

    if (is_first)
        cli_note(o->c, "the ledger does not answer; Strata keeps trying for up to %s",
                 say_span(patience_ms).text);
    uint64_t pause_ms = MIN(OUTAGE_PAUSE_MS_MIN + waited_ms / 4, OUTAGE_PAUSE_MS_MAX);
    pause_for(o, MIN(pause_ms, patience_ms - waited_ms));
    return true;
}

/* After STRATA_OP_RUN, signals are postponed until end_if_asked(). */
static int begin(struct once *o, strata_op_answer *a, uint64_t *left_ms)
{
    int code = find_period(o);
    if (code != STRATA_OK)
        return code;

    st_postpone_end(give_up, o->c->s, ST_GIVE_UP_GRACE_S);
    code = reach_op_begin(o->c->s, &o->request, o->portable, a, left_ms);
    if (code != STRATA_OK || a->answer != STRATA_OP_RUN)
        end_if_asked(o, 0, -1);
    return code;
}

static int once_run(struct once *o)
{
    uint64_t start = st_clock_ms(ST_CLOCK_BOOT), wait_ms = cli_ms(o->c, &opt_wait, UINT64_MAX);
    bool asked = !cli_given(o->c, &opt_check), may_retry = cli_given(o->c, &opt_retries);
    for (uint32_t retried_run = 0;;) {
        strata_op_answer a;
        uint64_t left_ms;
        int code = begin(o, &a, &left_ms);
        if (code != STRATA_OK && st_grant_await_files(o->c->s, start + cli_ms(o->c, &opt_wait, 0)))
            continue;
        if (code != STRATA_OK && outlasts(o, code))
            continue;
        if (code != STRATA_OK)
            return cli_fail(o->c, code);
        o->class = a.operation.op_class;
        if (a.answer == STRATA_OP_RUN)
            return run(o, a.token, a.executor, left_ms);
        if (a.answer == STRATA_OP_ENDED && may_retry && a.operation.runs != retried_run) {
            retried_run = a.operation.runs;
            code = reach_op_retry(o->c->s, o->key);
            if (code != STRATA_OK && code != STRATA_CONFLICT)
                return cli_fail(o->c, code);
            continue;
        }
        if (a.answer == STRATA_OP_DOUBT && !asked) {
            asked = true;
            if (checked(o))
                continue;
        }
        if (a.answer == STRATA_OP_BUSY && st_grant_is_inherited(o->key, a.operation.token))
            return cli_error(
                o->c, STRATA_TIMEOUT, "give the inner command a key of its own",
                "not run: this command runs under the key %s itself, so it would wait for ever",
                o->key);
        if (a.answer != STRATA_OP_BUSY || st_clock_ms(ST_CLOCK_BOOT) - start >= wait_ms)
            return answered(o, &a);
        code = await_end(o, start, wait_ms);
        if (code != STRATA_OK)
            return cli_fail(o->c, code);
    }
}

static int once_with_retries(struct once *o, uint64_t retries)
{
    uint64_t pause_ms = cli_ms(o->c, &opt_retry_pause, PAUSE_MS_DEFAULT);
    for (uint64_t retry = 1;; retry++) {
        o->refused = false;
        int status = once_run(o);
        if (!o->refused || retry > retries)
            return status;
        cli_note(o->c, "nothing happened (exit code %d); retry %" PRIu64 " of %" PRIu64 " in %s",
                 status, retry, retries, say_span(pause_ms).text);
        pause_for(o, pause_ms);
        pause_ms *= pause_ms < PAUSE_MS_LONG ? 2 : 1;
    }
}

/* -1: the key is for all time. */
static int read_period(struct cli *c)
{
    int per = -1;
    const char *period = cli_value(c, &opt_once_per);
    if (period != NULL && !typed_period_read(period, &per))
        cli_usage(c, TYPED_PERIOD_WRONG, say_shown(period).text);
    if (per < 0 && cli_given(c, &opt_period_zone))
        cli_usage(c, "--tz needs --per");
    return per;
}

/* `budget` may be NULL. */
static int once(struct cli *c, const char *budget, uint64_t amount)
{
    struct once o = {.c = c, .key = cli_value(c, &opt_key), .request = read_request(c)};
    o.request.budget = budget;
    o.request.amount = amount;
    o.request.up_to = cli_given(c, &opt_up_to);
    uint64_t retries = cli_number(c, "--retry", cli_value(c, &opt_retries), RETRIES_MAX);
    if (cli_given(c, &opt_retries) && !cli_given(c, &opt_nothing_on))
        cli_usage(
            c, "--retry needs --nothing-happened-on: the exit codes after which a retry is safe");
    if (cli_given(c, &opt_retry_pause) && !cli_given(c, &opt_retries))
        cli_usage(c, "--retry-in needs --retry");
    if (cli_given(c, &opt_nothing_on))
        read_nothing(&o, cli_format(c, "%s", cli_value(c, &opt_nothing_on)));
    if (cli_given(c, &opt_check) && o.request.op_class != STRATA_QUERYABLE)
        cli_usage(c, "--check needs --class queryable");
    o.per = read_period(c);
    o.began_ms = st_clock_ms(ST_CLOCK_BOOT);
    int error = child_check(cli_host(c), c->args[0]);
    if (error != 0)
        cli_refuse(c, STRATA_USAGE, "nothing was recorded", "cannot run %s: %s", c->args[0],
                   strerror(error));
    o.input = st_input_path();
    if (cli_open(c) != 0)
        return c->status;
    st_grants_set_input(c->s, o.input.text);

    /* The key is bound to the arguments, not to the directory. */
    ST_AUTO(st_buf_release) struct st_buf parameters = st_buf_new(), portable = st_buf_new();
    for (size_t i = 0; i < c->arg_count; i++) {
        st_buf_add_item(&parameters, st_str_of(c->args[i]));
        portable_argument_add(&portable, c->args[i], c->s != NULL ? cli_dir(c) : NULL);
    }
    if (parameters.failed || portable.failed)
        return cli_fail(c, STRATA_NO_MEMORY);

    o.request.parameters = parameters.p;
    o.request.parameters_size = parameters.n;
    if (!st_str_equal(st_buf_str(&portable), st_buf_str(&parameters)))
        o.portable = st_checksum(portable.p, portable.n) >> 11; /* fits a JSON number */
    return once_with_retries(&o, retries);
}

static int cmd_once(struct cli *c)
{
    return once(c, NULL, 0);
}

static int cmd_spend(struct cli *c)
{
    const char *budget = c->args[0];
    uint64_t amount = cli_amount(c, c->args[1]);
    c->args += 2;
    c->arg_count -= 2;
    return once(c, budget, amount);
}

/* clang-format off */
const struct cli_command cli_once_commands[] = {
    {"once", "-- COMMAND [ARGUMENT ...]", 1, 4096,
     {&opt_key, &opt_once_per, &opt_period_zone, &opt_class, &opt_valid_for, &opt_timeout,
      &opt_needs_approval, &opt_nothing_on, &opt_retries, &opt_retry_pause, &opt_check,
      &opt_private, &opt_private_output, &opt_pruned_ok, &opt_run_term},
     "run a command at most once, across all agents and restarts",
     "The first caller of a key runs the command. While it runs, other callers wait; --wait limits "
     "that. As long as the result is kept, later callers get the same output and exit code, byte "
     "for byte. If standard output is over 4 MB, they get none of it, and exit with 113. Standard "
     "error is cut at 64,512 bytes. The command's environment has STRATA_OP_KEY and STRATA_FENCE. "
     "It keeps your terminal and input, but its output goes through a pipe. What it leaves in the "
     "background can go on writing.\n\n"
     "A key is bound to the command's arguments. Paths in the shared folder or the home count from "
     "there, so they may differ between machines.\n\n"
     "With --per, the command runs once in each period, on all machines of a workspace together. "
     "Strata adds the period to the key, as in brief@2026-12-26. Without --tz, the key keeps the "
     "time zone of its first use.\n\n"
     "--wait also outlasts an outage of the ledger. With --per, the default for that is 5 minutes, "
     "and a missed period becomes a pending item.\n\n"
     "A command that fails may have had its effect, so its failure is kept too. `strata pending` "
     "lists it, and an operator can let it run once more with `strata op again`.\n\n"
     "After `op prune` or `archive --drop`, an old key still does not run, but exits with 113. With "
     "--pruned-ok, it exits with 0 and no output if the same command had succeeded.\n\n"
     "`strata op show` has the command and its last output. Both go into the ledger, and so to "
     "whoever can read that. --private leaves the command out. With --private-output, Strata saves "
     "the output nowhere; later callers get the exit code, and a note on standard error. If the "
     "workspace has a remote, Strata masks secrets in the command and in standard error. Standard "
     "output with a secret is not saved, and later callers exit with 113.\n\n"
     "If a run exits with a code listed in --nothing-happened-on, --retry starts a new run under "
     "the same key. The pauses double, up to about a minute. The earlier run may be that of an "
     "earlier call: then --retry 0 runs it one more time. What an operator rejected stays "
     "rejected, and each run needs its own approval.\n\n"
     "If the process dies while the command runs, the outcome is unknown, and the operation is in "
     "doubt. It does not run again until an operator finds out what happened and runs `strata op "
     "settle`. If it gives up before the command starts, after a lost connection or a signal other "
     "than SIGKILL, the key becomes free again.\n\n"
     "With --class idempotent, or keyed within --valid-for, an operation in doubt is retried "
     "automatically. With --class queryable, Strata runs the --check command. If the check exits "
     "with 0, the action happened, and the check's output is the result. Only an operator can "
     "declare that nothing happened, because the effect may still arrive.\n\n"
     "The exit code is the command's own. Strata's own exit codes are 110 higher than usual: 113 "
     "the key stands for another action or its output is lost, 115 timed out, 116 unavailable, 117 in doubt.",
     {{"strata once --key deploy-42 -- ./deploy.sh staging", "deploys once"},
      {"strata once --key brief --per day --tz Europe/Berlin -- ./send-brief",
       "in the crontab of each machine"},
      {"strata once --key mail-7 --nothing-happened-on 75 --retry 3 -- ./send-mail 7",
       "exit 75 means that nothing was sent: try again"},
      {"strata once --key rotate-3 --private-output -- ./rotate", "it may print a secret"},
      {"strata once --key pay-9 --needs-approval -- ./pay 9", "require an operator's approval"}},
     cmd_once, CLI_COLLECTS | CLI_WRAPS | CLI_AWAITS_WORK},
    {"spend", "BUDGET AMOUNT -- COMMAND [ARGUMENT ...]", 3, 4096,
     {&opt_key, &opt_up_to, &opt_once_per, &opt_period_zone, &opt_class, &opt_valid_for,
      &opt_timeout, &opt_needs_approval, &opt_nothing_on, &opt_retries, &opt_retry_pause,
      &opt_check, &opt_private, &opt_private_output, &opt_pruned_ok, &opt_run_term},
     "run a command at most once, if its amount fits a budget",
     "This is `strata once` with an amount, which the command finds in STRATA_AMOUNT. Strata sets "
     "the amount aside before the command runs. If the command exits with 0, it is spent. After an "
     "exit code listed in --nothing-happened-on, it returns to the budget.\n\n"
     "It stays set aside while the operation is in doubt. With --up-to, or after any other exit "
     "code, it stays set aside until `strata spend settle` records the real cost.\n\n"
     "If the amount does not fit, the command does not run, and the exit code is 114.",
     {{"strata spend ads 12.50 --key invoice-77 -- ./pay.sh", "pays once"},
      {"strata spend gpu --up-to 30 --key render-3 -- ./render.sh", "the cost is not known yet"}},
     cmd_spend, CLI_COLLECTS | CLI_WRAPS | CLI_AWAITS_WORK},
    {0},
};
/* clang-format on */
