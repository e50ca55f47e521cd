/* land_precedence.c - see land_precedence.h. */
#include "api/internal/merge_queue.h"
#include "runner/merge_queue/lander.h"

#include "actions/output/landing_output.h"
#include "base/git/git_branch_names.h"
#include "base/os/process_link.h"
#include "base/os/trace.h"

struct land_precedence land_precedence_begin(int link)
{
    struct land_precedence p = {.link = link,
                                .conflicts = json_object(),
                                .leading = json_object(),
                                .changes = json_object(),
                                .held_back = json_object()};
    out_need_memory(p.conflicts != NULL && p.leading != NULL);
    out_need_memory(p.changes != NULL && p.held_back != NULL);
    return p;
}

void land_precedence_release(struct land_precedence *p)
{
    json_decref(p->conflicts);
    json_decref(p->leading);
    json_decref(p->changes);
    json_decref(p->held_back);
}

/* Takes the value. A path need not be UTF-8. */
static void put(json_t *object, const char *key, json_t *value)
{
    out_need_memory(json_object_set_new_nocheck(object, key, value) == 0);
}

/* --- the files of a task's work --------------------------------------------------------------- */

/* If Git fails, there are none. Such work passes, and its own attempt names the trouble. */
static json_t *read_files(struct land_git *g, const strata_landing *task)
{
    json_t *files = json_object();
    struct land_target target;
    bool has_work = task->rule.known && task->rule.lands && st_object_id_valid(task->commit);
    if (!has_work || !land_target_read(g, task->rule.target, &target) ||
        !land_target_fetch(g, &target, task->commit))
        return files;

    struct st_git_work_query query = {
        .common_dir = g->common, .commit = task->commit, .tip = target.tip.text, .ref = target.ref};
    struct st_git_work work;
    if (st_git_work_find(land_root(g), &query, &work) != ST_OK ||
        !st_git_do(land_root(g), "diff", "--name-only", "--no-renames", "--no-relative", "-z",
                   work.start, task->commit, "--"))
        return files;

    for (struct st_str rest = st_buf_str(&g->out); rest.n > 0;)
        put(files, st_take_until(&rest, '\0').p, json_true());
    return files;
}

/* Lent. Git is asked once for each hand-in. */
static json_t *change_of(struct lander *l, const strata_landing *task)
{
    json_t *change = json_object_get(l->precedence.changes, task->id);
    if ((uint64_t)json_integer_value(json_object_get(change, "token")) == task->token)
        return change;

    if (l->git.settings == NULL)
        land_git_begin(&l->git);
    change = json_object();
    put(change, "token", json_integer((json_int_t)task->token));
    put(change, "target", json_string_nocheck(task->rule.target));
    put(change, "files", read_files(&l->git, task));
    put(l->precedence.changes, task->id, change);
    return change;
}

/* NULL: the two changes have no file in common. */
static const char *common_file(const json_t *a, const json_t *b)
{
    if (!json_equal(json_object_get(a, "target"), json_object_get(b, "target")))
        return NULL;

    json_t *files = json_object_get(a, "files");
    for (void *at = json_object_iter(files); at != NULL; at = json_object_iter_next(files, at))
        if (json_object_get(json_object_get(b, "files"), json_object_iter_key(at)) != NULL)
            return json_object_iter_key(at);
    return NULL;
}

/* --- who has precedence ----------------------------------------------------------------------- */

/* Only the tree that a run has made for the task has this branch. */
static bool is_from_task_tree(struct land_git *g, const strata_landing *task)
{
    char branch[STRATA_TASK_SIZE + 16];
    st_git_task_branch(g->root, task->id, branch, sizeof branch);
    return st_git_is_ancestor(land_root(g), task->commit, land_format(g, "refs/heads/%s", branch));
}

/* The target's commit on which the task's tree has last begun its work; "": none is known. */
static const char *last_base(const struct st_bases *bases)
{
    return bases->left_out_count > 0 ? bases->left_out[bases->left_out_count - 1] : bases->fork;
}

/* Such a race needs a new commit on the target, and work that has the last one. So they are finite. */
static bool was_overtaken(struct lander *l, const struct land_merge *merge, const char *seen)
{
    bool has_moved = seen[0] != '\0' && strcmp(seen, merge->base) != 0;
    return has_moved && st_git_is_ancestor(land_root(&l->git), seen, merge->commit);
}

bool land_note_lost_race(struct lander *l, const strata_landing *task,
                         const struct land_merge *merge)
{
    /* Another lander may work beside a run. It gives no turn, but blames no task of that run. */
    struct land_precedence *p = &l->precedence;
    if (p->link < 0)
        return is_from_task_tree(&l->git, task) && was_overtaken(l, merge, last_base(merge->bases));

    const char *earlier = out_json_get(p->conflicts, task->id);
    bool is_lost = earlier[0] == '\0' || was_overtaken(l, merge, earlier);
    put(p->conflicts, task->id, json_string(merge->base));

    /* If the target has renamed a file, the resolved work changes it under its new name. */
    json_t *files = json_object_get(change_of(l, task), "files");
    for (struct st_str rest = merge->conflicts; rest.n > 0;)
        put(files, st_take_until(&rest, '\0').p, json_true());
    return is_lost;
}

void land_precedence_give(struct lander *l, const strata_landing *task)
{
    if (l->precedence.link < 0)
        return;

    ST_TRACE("land: task %s has lost a race, and keeps its turn", task->id);
    put(l->precedence.leading, task->id, json_incref(change_of(l, task)));
}

void land_precedence_end(struct lander *l, const char *task)
{
    if (json_object_del(l->precedence.leading, task) == 0)
        ST_TRACE("land: the turn of task %s is over", task);
}

bool land_has_precedence(const struct lander *l, const char *task)
{
    return json_object_get(l->precedence.leading, task) != NULL;
}

static bool has_message(int link)
{
    bool is_readable = false;
    if (link >= 0)
        st_links_wait(&link, &is_readable, 1, 0);
    return is_readable;
}

bool land_precedence_hear(struct lander *l)
{
    struct land_precedence *p = &l->precedence;
    size_t count_before = json_object_size(p->leading);

    while (has_message(p->link)) {
        struct land_lapse lapse;
        if (st_link_receive(p->link, &lapse, sizeof lapse)) {
            land_precedence_end(l, lapse.task);
        } else {
            (void)json_object_clear(p->leading);
            st_fd_close(&p->link);
        }
    }
    return json_object_size(p->leading) < count_before;
}

/* --- who is held back ------------------------------------------------------------------------- */

static void tell_held_back(struct lander *l, const strata_landing *task, const char *leading,
                           const char *file)
{
    const char *why =
        land_format(&l->git, "waits until task %s has resolved its conflict; both change %s",
                    leading, say_cut(file, strlen(file), SAY_VALUE_SHOWN).text);
    land_report(l, task,
                (struct landing_event){
                    .kind = LANDING_DELAYED, .reason = LANDING_PRECEDENCE, .explanation = why});
}

/* A task with precedence waits for no other, so no two wait for each other. */
static void hold_back_one(struct lander *l, const strata_landing *task, json_t *held_back)
{
    json_t *leading = l->precedence.leading;
    if (land_has_precedence(l, task->id))
        return;

    for (void *at = json_object_iter(leading); at != NULL;
         at = json_object_iter_next(leading, at)) {
        const char *file = common_file(change_of(l, task), json_object_iter_value(at));
        if (file == NULL)
            continue;

        if (!land_is_held_back(l, task->id))
            tell_held_back(l, task, json_object_iter_key(at), file);
        put(held_back, task->id, json_string_nocheck(json_object_iter_key(at)));
        return;
    }
}

void land_hold_back(struct lander *l, const strata_landing *tasks, size_t count)
{
    struct land_precedence *p = &l->precedence;
    json_t *held_back = json_object();
    out_need_memory(held_back != NULL);

    (void)land_precedence_hear(l);
    for (size_t i = 0; i < count; i++)
        hold_back_one(l, &tasks[i], held_back);
    json_decref(p->held_back);
    p->held_back = held_back;

    if (count == 0)
        (void)json_object_clear(p->changes);
}

bool land_is_held_back(const struct lander *l, const char *task)
{
    return json_object_get(l->precedence.held_back, task) != NULL;
}

void land_show_held_back(struct lander *l)
{
    void *first = json_object_iter(l->precedence.held_back);
    if (first == NULL) {
        st_lander_step(l->host->s, NULL, NULL);
        return;
    }

    const char *leading = json_string_value(json_object_iter_value(first));
    st_lander_step(l->host->s, json_object_iter_key(first),
                   land_format(&l->git, OUT_LANDING_BEHIND "%s", leading));
}
