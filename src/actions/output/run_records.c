/* run_records.c - see run_records.h. */
#include "actions/output/run_records.h"

#include "actions/output/escapes_and_times.h"
#include "base/os/file_replace.h"
#include "base/os/terminal.h"
#include "base/os/utf8_snprintf.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>

#define RUNS_DIR        "runs"
#define RECORD_SIZE_MAX 2048
#define HEARTBEAT_MS    1000

static struct st_pathname path_of(strata *s, uint64_t began_ms)
{
    return st_path_in(strata_state_dir(s), RUNS_DIR "/%" PRIu64, began_ms);
}

/* --- reading ---------------------------------------------------------------------------------- */

static void take_field(struct st_str *rest, char separator, char *out, size_t size)
{
    struct st_str field = st_take_until(rest, separator);
    st_format_whole(out, size, "%.*s", (int)field.n, field.p);
}

static bool parse_end(struct st_str rest, struct run_record *run)
{
    if (!st_take_digits(&rest, STRATA_NUMBER_MAX, &run->ended_ms))
        return false;

    struct run_ending *ending = &run->ending;
    ending->is_idle = st_take_text(&rest, " idle ");
    if (!ending->is_idle && !st_take_text(&rest, " worked "))
        return false;

    run->has_ended_early = st_take_text(&rest, "early ");
    if (!run->has_ended_early && !st_take_text(&rest, "last "))
        return false;

    take_field(&rest, '\n', ending->cause, sizeof ending->cause);
    take_field(&rest, '\n', ending->text, sizeof ending->text);
    take_field(&rest, '\n', ending->hint, sizeof ending->hint);
    take_field(&rest, '\n', ending->budget, sizeof ending->budget);
    return run->ended_ms >= run->began_ms;
}

static bool read_end(const char *path, struct run_record *run)
{
    char text[RECORD_SIZE_MAX];
    (void)st_file_head(path, text, sizeof text);
    return parse_end(st_str_of(text), run);
}

/* A run may write its end and release the lock between two of these steps. So the end is read twice. */
static struct run_record read_record(strata *s, uint64_t began_ms)
{
    struct st_pathname path = path_of(s, began_ms);
    struct run_record run = {.began_ms = began_ms};
    if (read_end(path.text, &run))
        return run;
    if (st_file_is_locked(path.text))
        return (struct run_record){.began_ms = began_ms};
    if (read_end(path.text, &run))
        return run;

    uint64_t heartbeat_ms = (uint64_t)MAX(st_file_mtime_ns(path.text), 0) / ST_NS_PER_MS;
    return (struct run_record){
        .began_ms = began_ms,
        .ended_ms = MAX(heartbeat_ms, began_ms),
        .has_crashed = true,
        .ending = {.cause = "crashed",
                   .text = "its process was killed, or the machine went down",
                   .hint = "the same `strata run` command continues the work"},
    };
}

struct run_walk {
    strata *s;
    void (*visit)(void *arg, const struct run_record *run);
    void *arg;
};

static int visit_name(void *arg, const char *name)
{
    const struct run_walk *walk = arg;
    struct st_str rest = st_str_of(name);
    uint64_t began_ms;
    if (!st_take_digits(&rest, STRATA_NUMBER_MAX, &began_ms) || rest.n > 0)
        return 0;

    struct run_record run = read_record(walk->s, began_ms);
    walk->visit(walk->arg, &run);
    return 0;
}

static void walk_records(struct run_walk walk)
{
    const struct st_env *env = st_env_posix();
    (void)env->list(env->ctx, st_path_in(strata_state_dir(walk.s), RUNS_DIR).text, visit_name,
                    &walk);
}

struct run_search {
    enum run_choice choice;
    struct run_record best; /* began_ms 0: none yet */
};

/* A crash shows only in the last heartbeat, which may be older than the end of a run that it has outlived. So
 * a run that ended early counts from its beginning. */
static uint64_t rank_of(enum run_choice choice, const struct run_record *run)
{
    if (run->ended_ms == 0)
        return UINT64_MAX;
    return run->has_ended_early && choice != RUN_LAST_ENDED ? run->began_ms : run->ended_ms;
}

static bool is_later(enum run_choice choice, const struct run_record *run,
                     const struct run_record *other)
{
    return rank_of(choice, run) > rank_of(choice, other);
}

static void consider(void *arg, const struct run_record *run)
{
    struct run_search *search = arg;
    if (search->choice == RUN_LATEST_WORKED && run->ending.is_idle)
        return;
    if (search->choice == RUN_LAST_ENDED && (run->ended_ms == 0 || run->has_crashed))
        return;

    if (search->best.began_ms == 0 || is_later(search->choice, run, &search->best))
        search->best = *run;
}

bool run_record_find(strata *s, enum run_choice choice, struct run_record *out)
{
    struct run_search search = {.choice = choice};
    walk_records((struct run_walk){s, consider, &search});
    *out = search.best;
    return out->began_ms != 0;
}

json_t *run_record_json(const struct run_record *run)
{
    const struct run_ending *ending = &run->ending;
    json_t *hint = ending->hint[0] != '\0' ? out_json_line("%s", ending->hint) : NULL;
    return json_pack("{s:b,s:o,s:o,s:o,s:o,s:b,s:o*}", "active", run->ended_ms == 0, "began",
                     out_json_time(run->began_ms), "ended", out_json_time(run->ended_ms), "cause",
                     out_json_line("%s", ending->cause), "text", out_json_line("%s", ending->text),
                     "idle", ending->is_idle, "hint", hint);
}

struct say_words run_record_state(const json_t *run)
{
    struct say_words words;
    if (json_is_true(json_object_get(run, "active")))
        st_format_whole(words.text, sizeof words.text, "is active, since %.16s",
                        st_local_time(out_json_get_ms(run, "began")).text);
    else
        st_format_whole(
            words.text, sizeof words.text, "%s at %.16s because %.600s",
            json_is_true(json_object_get(run, "idle")) ? "started no task, and ended" : "ended",
            st_local_time(out_json_get_ms(run, "ended")).text, out_json_get(run, "text"));
    return words;
}

/* --- writing ---------------------------------------------------------------------------------- */

struct run_pruning {
    strata *s;
    struct run_record kept[RUN_CHOICES];
};

static void remove_if_old(void *arg, const struct run_record *run)
{
    const struct run_pruning *pruning = arg;
    bool stays = run->ended_ms == 0;
    for (enum run_choice choice = 0; choice < RUN_CHOICES; choice++)
        stays |= run->began_ms == pruning->kept[choice].began_ms;
    if (!stays)
        (void)st_file_remove(path_of(pruning->s, run->began_ms).text);
}

static void prune(strata *s)
{
    struct run_pruning pruning = {.s = s};
    for (enum run_choice choice = 0; choice < RUN_CHOICES; choice++)
        (void)run_record_find(s, choice, &pruning.kept[choice]);
    walk_records((struct run_walk){s, remove_if_old, &pruning});
}

struct other_run {
    uint64_t own_ms;
    uint64_t began_ms; /* 0: none is active */
};

static void note_if_active(void *arg, const struct run_record *run)
{
    struct other_run *other = arg;
    if (run->ended_ms == 0 && run->began_ms != other->own_ms)
        other->began_ms = run->began_ms;
}

static uint64_t other_active_run(strata *s, const struct run_recorder *recorder)
{
    struct other_run other = {.own_ms = recorder->stored_began_ms};
    walk_records((struct run_walk){s, note_if_active, &other});
    return other.began_ms;
}

bool run_recorder_begin(strata *s, struct run_recorder *recorder)
{
    uint64_t now_ms = out_now_ms();
    *recorder = (struct run_recorder){.record.began_ms = now_ms, .fd = -1, .heartbeat_ms = now_ms};
    if (!st_directory_make(st_path_in(strata_state_dir(s), RUNS_DIR).text, 0777))
        return false;

    uint64_t joined_ms = other_active_run(s, recorder);
    recorder->stored_began_ms = joined_ms != 0 ? joined_ms : now_ms;

    /* Each run needs a file of its own. */
    while (!st_file_write(path_of(s, recorder->stored_began_ms).text, ST_FILE_NEW, ST_STR(""))) {
        if (errno != EEXIST)
            return false;
        recorder->stored_began_ms--;
    }

    recorder->fd = st_file_lock(path_of(s, recorder->stored_began_ms).text);
    return recorder->fd >= 0;
}

void run_recorder_heartbeat(struct run_recorder *recorder)
{
    uint64_t now_ms = out_now_ms();
    if (recorder->fd < 0 || now_ms - recorder->heartbeat_ms < HEARTBEAT_MS)
        return;

    recorder->heartbeat_ms = now_ms;
    st_fd_touch(recorder->fd);
}

bool run_recorder_end(strata *s, struct run_recorder *recorder, const struct run_ending *ending)
{
    recorder->record.ended_ms = MAX(out_now_ms(), recorder->record.began_ms);
    recorder->record.ending = *ending;
    if (recorder->fd < 0)
        return true;

    const struct run_record *run = &recorder->record;
    const char *work = ending->is_idle ? "idle" : "worked";
    const char *order = other_active_run(s, recorder) != 0 ? "early" : "last";
    char text[RECORD_SIZE_MAX];
    (void)snprintf(text, sizeof text, "%" PRIu64 " %s %s %s\n%s\n%s\n%s\n", run->ended_ms, work,
                   order, ending->cause, ending->text, ending->hint, ending->budget);
    bool is_stored = st_fd_write(recorder->fd, st_str_of(text));
    st_fd_close(&recorder->fd);
    if (is_stored)
        prune(s);
    return is_stored;
}
