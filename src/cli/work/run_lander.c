/* run_lander.c - see run_lander.h. */
#include "cli/work/run_lander.h"

#include "cli/work/run_brakes.h"
#include "cli/work/run_jobs.h"
#include "cli/work/run_screen.h"
#include "store/system/alloc.h"

#include <errno.h>

/* A queue that holds still tries new work, which may be the fix. That begins within this time. */
#define SETTLE_MS 2000
/* A lander that ends this often without doing anything has said why. */
#define DEATHS_MAX 3

static void note_landed(struct run_lander *l, const char *task)
{
    if (l->landed == NULL)
        l->landed = json_array();
    if (l->trees != NULL)
        (void)json_array_append_new(l->landed, json_string(task));
}

static enum run_event_kind kind_of(struct run_lander *l, const char *event, const char *task)
{
    if (strcmp(event, "checking") == 0)
        return RUN_CHECKING;
    if (strcmp(event, "landed") == 0)
        return RUN_LANDED;
    if (strcmp(event, "checked") == 0)
        return RUN_DONE;
    if (strcmp(event, "returned") != 0)
        return RUN_NOTE;

    strata_task t;
    bool has_failed = strata_task_get(l->c->s, task, &t) == STRATA_OK && t.finished;
    return has_failed ? RUN_FAILED : RUN_SENT_BACK;
}

static void show_event(struct run_lander *l, const json_t *e)
{
    const char *event = out_json_get(e, "event"), *task = out_json_get(e, "task");
    enum run_event_kind kind = kind_of(l, event, task);
    l->is_busy = kind == RUN_CHECKING;
    l->news_ms = st_clock_ms(ST_CLOCK_AWAKE);
    if (kind == RUN_LANDED || kind == RUN_DONE)
        note_landed(l, task);
    if (kind != RUN_NOTE && kind != RUN_CHECKING)
        l->deaths = 0;
    if (event[0] == '\0' || strcmp(event, "idle") == 0)
        return;

    bool needs_no_words = cli_is(l->c, "run") && (kind == RUN_CHECKING || kind == RUN_DONE);
    const char *text =
        out_json_get(e, kind == RUN_LANDED && cli_is(l->c, "run") ? "commit" : "text");
    struct st_str words = st_str_of(text);
    if (cli_is(l->c, "run") && st_take_text(&words, "goes back: "))
        text = words.p;
    run_announce(l->c, (int)kind, task[0] != '\0' && kind != RUN_NOTE ? task : NULL,
                 needs_no_words ? NULL : text, 0);
}

static void take(void *lander, int stream, struct st_str bytes)
{
    struct run_lander *l = lander;
    if (stream != 1) {
        (void)st_fd_write(stream, bytes);
        return;
    }

    while (bytes.n > 0) {
        bool ends_line = memchr(bytes.p, '\n', bytes.n) != NULL;
        st_buf_add_str(&l->line, st_take_until(&bytes, '\n'));
        if (!ends_line)
            return;

        json_auto_t *event = json_loadb(l->line.p, l->line.n, 0, NULL);
        show_event(l, event);
        st_buf_reset(&l->line);
    }
}

static void start(struct run_lander *l)
{
    const char *argv[RUN_OWN_WORDS_MAX + 6] = {NULL};
    size_t count = run_own_command(l->c, "land", argv);
    argv[count++] = "--follow";
    argv[count++] = "--json";
    argv[count++] = "--of-run";
    if (l->setup != NULL) {
        argv[count++] = "--run-setup";
        argv[count] = l->setup;
    }

    l->line = (struct st_buf){.alloc = st_alloc_libc()};
    l->process =
        (struct st_process){.kind = ST_PROCESS_DETACHED, .argv = argv, .take = take, .arg = l};
    l->runs = st_process_start(&l->process);
    l->news_ms = st_clock_ms(ST_CLOCK_AWAKE);
    if (!l->runs) {
        cli_warn(l->c, "cannot start `strata land`: %s", strerror(errno));
        l->deaths++;
    }
}

static void finish(struct run_lander *l)
{
    st_process_finish(&l->process);
    st_buf_release(&l->line);
    l->runs = l->is_busy = false;
}

static int note_landing(void *found, const strata_landing *landing)
{
    *(bool *)found = landing->rule.known || (!landing->rule.lands && !landing->rule.checks);
    return *(bool *)found;
}

static int note_hold(void *found, const strata_landing_halt *halt)
{
    (void)halt;
    *(bool *)found = true;
    return 1;
}

bool run_lander_look(struct run_lander *l)
{
    bool has_work = false, holds = false;
    (void)strata_landing_each(l->c->s, note_landing, &has_work);
    if (!has_work || l->deaths >= DEATHS_MAX)
        return false;
    if (!l->runs)
        start(l);

    (void)strata_landing_hold_each(l->c->s, note_hold, &holds);
    strata_lander lander;
    bool has_a_task =
        l->is_busy || (strata_lander_get(l->c->s, &lander) == STRATA_OK && lander.task[0] != '\0');
    return !holds || has_a_task || st_clock_ms(ST_CLOCK_AWAKE) - l->news_ms < SETTLE_MS;
}

int run_lander_fd(const struct run_lander *l)
{
    return l->runs ? st_process_output_fd(&l->process) : -1;
}

void run_lander_read(struct run_lander *l)
{
    if (!l->runs)
        return;

    st_process_step(&l->process, 0);
    if (st_process_ended(&l->process)) {
        finish(l);
        l->deaths++;
    }
}

/* --- the trees of landed tasks ---------------------------------------------------------------- */

bool run_lander_tidy(struct run_lander *l)
{
    json_auto_t *name = json_incref(json_array_get(l->landed, 0));
    if (name == NULL)
        return false;
    (void)json_array_remove(l->landed, 0);

    strata_landing_rule rule;
    char target[STRATA_NAME_SIZE_MAX + 1];
    struct own_tree tree = {
        .s = l->c->s, .trees = l->trees, .task = json_string_value(name), .target = target};
    bool has_tree = st_exists(task_tree_file(&tree, "").text);
    if (!has_tree || strata_landing_rule_get(l->c->s, tree.task, &rule) != STRATA_OK)
        return true;

    (void)snprintf(target, sizeof target, "%s", rule.target);
    if (task_tree_lock(&tree, false))
        (void)task_tree_remove_if_landed(&tree);
    task_tree_release(&tree);
    return true;
}

/* A process that is killed after it has removed a tree's directory leaves the tree's lock, and
 * perhaps Git's entry. */
static void remove_remains(struct run_lander *l, struct st_str task)
{
    char name[STRATA_TASK_SIZE];
    (void)snprintf(name, sizeof name, "%.*s", (int)task.n, task.p);

    struct own_tree tree = {.s = l->c->s, .trees = l->trees, .task = name};
    if (!st_exists(task_tree_file(&tree, "").text) && task_tree_lock(&tree, false))
        task_tree_forget_if_gone(&tree);
    task_tree_release(&tree);
}

static int note_tree(void *lander, const char *name)
{
    struct run_lander *l = lander;
    if (name[0] == '.')
        return 0;

    const char *ending = strrchr(name, '.');
    if (st_is_directory(st_path_in(l->trees->dir.text, "%s", name).text))
        note_landed(l, name);
    else if (ending != NULL && strcmp(ending, ".lock") == 0)
        remove_remains(l, (struct st_str){name, (size_t)(ending - name)});
    return 0;
}

void run_lander_note_trees(struct run_lander *l)
{
    const struct st_env *env = st_env_posix();
    if (l->trees != NULL)
        (void)env->list(env->ctx, l->trees->dir.text, note_tree, l);
}

static int name_kept_tree(void *lander, const char *name)
{
    struct run_lander *l = lander;
    struct own_tree tree = {.s = l->c->s, .trees = l->trees, .task = name};
    strata_task t;
    bool is_done = name[0] != '.' && task_tree_is_ready(&tree) &&
                   strata_task_get(l->c->s, name, &t) == STRATA_OK && strcmp(t.state, "done") == 0;

    /* Another run that holds the tree may be about to remove it. */
    if (is_done && task_tree_lock(&tree, false))
        cli_warn(l->c, "task %s is done, but its work tree has more that has not landed: %s", name,
                 tree.path.text);
    task_tree_release(&tree);
    return 0;
}

void run_lander_name_kept_trees(struct run_lander *l)
{
    const struct st_env *env = st_env_posix();
    if (l->trees != NULL)
        (void)env->list(env->ctx, l->trees->dir.text, name_kept_tree, l);
}

void run_lander_stop(struct run_lander *l)
{
    if (!l->runs)
        return;

    st_process_stop(&l->process, false);
    finish(l);
}

void run_lander_release(struct run_lander *l)
{
    json_decrefp(&l->landed);
}
