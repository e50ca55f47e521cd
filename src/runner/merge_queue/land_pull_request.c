/* land_pull_request.c - carries out the steps that concern a pull request; see land_pull_request.h. */
#include "api/internal/merge_queue.h"
#include "api/internal/pull_requests.h"
#include "runner/merge_queue/lander.h"

#include "actions/output/pull_request_output.h"
#include "api/internal/pull_request_notes.h"
#include "base/git/git_branch_names.h"
#include "base/os/trace.h"
#include "base/util/text_scan.h"
#include "runner/merge_queue/land_notes.h"

#include <ctype.h>
#include <inttypes.h>

/* Of the heads on which reviews count: about 200. Beyond it, the oldest goes. Bytes. */
#define HEADS_SIZE_MAX 8192

#define SET_TEXT(field, text) ((void)snprintf(field, sizeof(field), "%s", text))

static struct land_step_event answer(enum land_answer what)
{
    return (struct land_step_event){.answer = what};
}

static struct land_step_event hindered(enum land_outcome why)
{
    return (struct land_step_event){.answer = LAND_HINDERED, .hindrance = why};
}

/* If the task has left the queue meanwhile, the queue simply goes on. */
static struct land_step_event after_call(struct land_request *r, int code, enum land_answer what)
{
    if (code == STRATA_OK)
        return answer(what);
    return hindered(code == STRATA_CONFLICT ? LAND_AGAIN : land_failed(r->lander));
}

/* --- the record ------------------------------------------------------------------------------- */

static bool has_branch(const struct st_landing_request *record)
{
    return record->state >= ST_PULL_REQUEST_PUSHED && record->state != ST_PULL_REQUEST_MERGED;
}

static bool has_work(const struct land_request *r)
{
    return strcmp(r->record.work, r->task->commit) == 0;
}

static int store(struct land_request *r, int state)
{
    r->record.state = state;
    r->record.token = r->task->token;
    return st_landing_request_set(r->lander->host->s, &r->record);
}

static int store_and_tell(struct land_request *r, int state, enum landing_reason reason)
{
    struct lander *l = r->lander;
    bool is_news = r->record.state != state || r->record.token != r->task->token;
    int code = store(r, state);
    if (code != STRATA_OK || !is_news)
        return code;

    json_auto_t *text = out_request_progress(&r->record);
    out_need_memory(text != NULL);
    land_report(l, r->task,
                (struct landing_event){.kind = LANDING_DELAYED,
                                       .reason = reason,
                                       .commit = r->record.commit,
                                       .explanation = json_string_value(text)});
    return STRATA_OK;
}

/* Two workspaces may share a remote, and both have a task 1. */
static int name_branch(struct land_request *r)
{
    struct land_git *g = &r->lander->git;
    strata_status status;
    int code = strata_status_get(r->lander->host->s, &status);
    if (code != STRATA_OK)
        return code;

    char *task = land_format(g, "%s", r->record.task);
    for (char *at = task; *at != '\0'; at++)
        if (!isalnum((unsigned char)*at))
            *at = '-';

    /* An open pull request keeps its branch if the remote's branch `strata` goes. */
    const char *target = r->task->rule.target;
    const char *remote = land_format(g, "%.*s", (int)strcspn(target, "/"), target);
    bool had_other = st_text_starts(st_str_of(r->record.branch), ST_GIT_OTHER_PREFIX);
    const char *prefix = had_other ? ST_GIT_OTHER_PREFIX : st_git_branch_prefix(g->root, remote);
    const char *name = land_format(g, "%s%.6s/task-%s", prefix, status.workspace, task);
    if (r->record.retired > 0)
        name = land_format(g, "%s_%" PRIu64, name, r->record.retired + 1);
    SET_TEXT(r->record.branch, name);
    return STRATA_OK;
}

/* No lander asks about it any more, and the report no longer lists it. */
static void name_left_request(struct land_request *r, const struct st_landing_request *left)
{
    if (left->address[0] != '\0' && left->state <= ST_PULL_REQUEST_CHANGES)
        host_warn(r->lander->host, "task %s no longer uses %s; if that is still open, close it",
                  r->task->id, left->address);
}

struct open_count {
    const struct land_request *request;
    unsigned count;
};

/* Nobody asks about the pull request of a task that has failed or is cancelled, so it would count for ever. */
static int count_open(void *arg, const struct st_landing_request *other)
{
    struct open_count *open = arg;
    const struct land_request *r = open->request;
    bool is_open =
        other->state >= ST_PULL_REQUEST_PUSHED && other->state <= ST_PULL_REQUEST_CHANGES;
    if (!is_open || strcmp(other->target, r->task->rule.target) != 0)
        return STRATA_OK;

    strata_task task;
    int code = strata_task_get(r->lander->host->s, other->task, &task);
    open->count += code == STRATA_OK && !task.finished;
    return code;
}

static struct land_step_event prepare_new(struct land_request *r)
{
    struct lander *l = r->lander;
    struct st_landing_request last = r->record;
    if (has_branch(&last))
        name_left_request(r, &last);

    r->record =
        (struct st_landing_request){.state = has_branch(&last) ? ST_PULL_REQUEST_NONE : last.state,
                                    .token = last.token,
                                    .retired = last.retired + has_branch(&last)};
    SET_TEXT(r->record.task, last.task);
    SET_TEXT(r->record.target, r->task->rule.target);

    struct open_count open = {.request = r};
    int code = name_branch(r);
    if (code == STRATA_OK)
        code = st_landing_request_each(l->host->s, count_open, &open);

    bool is_merged = last.state == ST_PULL_REQUEST_MERGED && last.token == r->task->token &&
                     strcmp(last.work, r->task->commit) == 0;
    if (code != STRATA_OK || is_merged || open.count < l->rules.open_requests)
        return after_call(r, code, LAND_ABSENT);

    code = store_and_tell(r, ST_PULL_REQUEST_QUEUED, LANDING_REQUEST_LIMIT);
    return code == STRATA_OK ? hindered(LAND_FULL) : after_call(r, code, LAND_OK);
}

static struct land_step_event read_request(struct land_request *r)
{
    struct st_landing_request *record = &r->record;
    int code = st_landing_request_get(r->lander->host->s, r->task->id, record);
    if (code != STRATA_OK)
        return after_call(r, code, LAND_OK);
    if (!has_branch(record) || strcmp(record->target, r->task->rule.target) != 0)
        return prepare_new(r);

    if (record->token != r->task->token) {
        record->is_answered |= record->state == ST_PULL_REQUEST_CHANGES;
        record->state = ST_PULL_REQUEST_PUSHED;
    }

    /* A record may come from anywhere, so it does not choose where we push. */
    return after_call(r, name_branch(r), has_work(r) ? LAND_OK : LAND_OUTDATED);
}

void land_request_end(struct land_request *r)
{
    bool is_read = st_landing_request_get(r->lander->host->s, r->task->id, &r->record) == STRATA_OK;
    if (!is_read || r->record.state == ST_PULL_REQUEST_NONE ||
        r->record.state == ST_PULL_REQUEST_MERGED)
        return;

    name_left_request(r, &r->record);
    r->record.retired += has_branch(&r->record);
    (void)store(r, ST_PULL_REQUEST_NONE);
}

/* --- the forge -------------------------------------------------------------------------------- */

const char *land_request_heads(struct land_request *r)
{
    struct lander *l = r->lander;
    ST_AUTO(st_buf_release) struct st_buf note = st_buf_new();
    if (st_request_note_get(l->host->s, ST_REQUEST_HEADS, r->record.task, &note) != STRATA_OK)
        return NULL;

    /* Any replica may have written it, and the forge's command builds addresses from it. */
    struct st_str heads = st_buf_str(&note);
    bool has_only_hashes = strspn(note.p, "0123456789abcdef ") == note.n;
    bool is_of_work = st_str_equal(st_take_until(&heads, ' '), st_str_of(r->record.work));
    if (heads.n > HEADS_SIZE_MAX)
        (void)st_take_until(&heads, ' ');
    if (!has_only_hashes || !is_of_work || heads.n == 0)
        return r->record.commit;
    return land_format(&l->git, "%s %s", heads.p, r->record.commit);
}

static int keep_notice(struct land_request *r, const char *notice)
{
    struct host *host = r->lander->host;
    ST_AUTO(st_buf_release) struct st_buf known = st_buf_new();
    int code = st_request_note_get(host->s, ST_REQUEST_NOTICE, r->record.task, &known);
    if (code != STRATA_OK || strcmp(known.p, notice) == 0)
        return code;

    if (notice[0] != '\0')
        host_warn(host, "the pull request of task %s: %.*s; see `strata pending`", r->task->id,
                  (int)strcspn(notice, "\n"), notice);
    return st_request_note_set(host->s, ST_REQUEST_NOTICE, r->record.task, notice);
}

static struct land_step_event ask(struct land_request *r)
{
    struct st_landing_request *record = &r->record;
    st_lander_step(r->lander->host->s, r->task->id, "asking the forge");
    struct land_forge_answer forge = land_forge_ask(r);
    if (forge.said == LAND_HINDERED)
        return hindered(forge.hindrance);
    land_point("land:asked");

    bool waits_with_work = forge.said == LAND_SAID_WAITING && has_work(r);
    int code = keep_notice(r, waits_with_work ? forge.notice : "");
    if (code != STRATA_OK)
        return after_call(r, code, LAND_OK);

    r->must_update = forge.is_behind;
    bool is_first = record->address[0] == '\0';
    SET_TEXT(record->address, forge.address);
    SET_TEXT(r->hint.text, forge.commit);
    if (forge.said == LAND_SAID_CHANGES && record->is_answered)
        forge.said = LAND_SAID_WAITING;

    if (forge.said == LAND_SAID_CHANGES && has_work(r)) {
        r->complaint = land_quote(&r->lander->git, forge.text);
        return after_call(r, store(r, ST_PULL_REQUEST_CHANGES), forge.said);
    }
    return after_call(r, is_first ? store(r, record->state) : STRATA_OK, forge.said);
}

static struct land_step_event await(struct land_request *r, enum landing_reason reason)
{
    int state = ST_PULL_REQUEST_WAITING;
    if (reason == LANDING_REQUEST_CLOSED)
        state = ST_PULL_REQUEST_CLOSED;
    if (reason == LANDING_REQUEST_UNCONFIRMED)
        state = ST_PULL_REQUEST_UNCONFIRMED;
    return after_call(r, store_and_tell(r, state, reason), LAND_OK);
}

/* --- the branch ------------------------------------------------------------------------------- */

/* For each head, the last tip of the target with which it has passed the check. */
static struct st_pathname fits_path(const struct land_request *r)
{
    return st_path_in(r->lander->turn.scratch.home.text, "fits");
}

static bool is_known_to_fit(struct land_request *r)
{
    struct land_git *g = &r->lander->git;
    const char *tip = land_note_find(g, land_notes_read(g, fits_path(r).text), r->head.text);
    return !r->must_update && tip != NULL && strcmp(tip, r->target->tip.text) == 0;
}

static struct land_step_event compare(struct land_request *r)
{
    if (!land_branch_read(r))
        return hindered(LAND_TROUBLE);

    bool is_ours = strcmp(r->head.text, r->record.commit) == 0;
    bool is_up_to_date =
        is_ours && (strcmp(r->record.base, r->target->tip.text) == 0 || is_known_to_fit(r));
    return answer(is_up_to_date ? LAND_OK : LAND_OUTDATED);
}

/* GitHub refuses pushes to a branch in its merge queue. That ends by itself, with or without a merge. */
static struct land_step_event after_refusal(struct land_request *r)
{
    bool is_queued =
        has_branch(&r->record) && strstr(r->lander->git.trouble, "merge queue") != NULL;
    if (!is_queued)
        return hindered(LAND_REFUSED);

    struct land_step_event noted = await(r, LANDING_REQUEST_OPEN);
    return noted.answer == LAND_OK ? hindered(LAND_REQUESTED) : noted;
}

static struct land_step_event push(struct land_request *r)
{
    r->keeps_branch = has_work(r) && !land_branch_needs_update(r);
    if (r->keeps_branch)
        return answer(LAND_OK);
    if (!land_sign(&r->lander->git, r->merge, &r->own))
        return hindered(LAND_TROUBLE);

    int code = st_landing_verify(r->lander->host->s, r->task->id, r->task->token);
    if (code != STRATA_OK)
        return after_call(r, code, LAND_OK);

    enum land_moved moved = land_branch_push(r);
    if (moved == LAND_MOVE_OVERTAKEN)
        return hindered(LAND_AGAIN);
    if (moved != LAND_MOVED)
        return moved == LAND_MOVE_REFUSED ? after_refusal(r) : hindered(LAND_TROUBLE);

    land_point("land:pushed");
    return answer(LAND_OK);
}

/* The branch gets another head for the same work, so the reviews so far still count. */
static bool keep_heads(struct land_request *r)
{
    const char *heads = land_request_heads(r);
    if (heads == NULL)
        return false;

    const char *note = land_format(&r->lander->git, "%s %s", r->record.work, heads);
    return st_request_note_set(r->lander->host->s, ST_REQUEST_HEADS, r->record.task, note) ==
           STRATA_OK;
}

/* If people have only merged the target into the branch, or rebased it, all of it is still the task's. */
static void adopt_update(struct land_request *r)
{
    struct land_hash fork;
    if (r->has_others || !st_git_merge_base(land_root(&r->lander->git), r->head.text,
                                            r->target->tip.text, fork.text))
        return;

    SET_TEXT(r->record.base, fork.text);
    SET_TEXT(r->record.own, r->head.text);
}

static struct land_step_event note_push(struct land_request *r)
{
    struct st_landing_request *record = &r->record;
    const struct land_hash *head = r->keeps_branch ? &r->head : &r->merge->result;
    bool has_moved = strcmp(record->commit, head->text) != 0;
    if (has_moved && has_work(r) && !keep_heads(r))
        return hindered(land_failed(r->lander));

    if (r->keeps_branch) {
        land_note_add(fits_path(r).text, head->text, r->target->tip.text);
        if (!has_moved)
            return answer(LAND_OK);
        adopt_update(r);
    } else {
        SET_TEXT(record->work, r->task->commit);
        SET_TEXT(record->base, r->target->tip.text);
        SET_TEXT(record->own, r->own.text);
    }
    record->is_answered &= !has_moved;
    SET_TEXT(record->commit, head->text);

    int code = store(r, ST_PULL_REQUEST_PUSHED);
    land_point("land:noted");
    return after_call(r, code, LAND_OK);
}

/* --- after a merge ---------------------------------------------------------------------------- */

static struct land_step_event confirm(struct land_request *r)
{
    struct lander *l = r->lander;
    const strata_landing *task = r->task;
    struct land_hash from, to;
    if (!land_target_read(&l->git, task->rule.target, r->target) || !land_branch_read(r))
        return hindered(LAND_TROUBLE);

    int has_landed = land_confirm_request(r, &from, &to);
    if (has_landed <= 0)
        return has_landed == 0 ? answer(LAND_ABSENT) : hindered(LAND_TROUBLE);

    ST_TRACE("land: the pull request of task %s has landed as %.12s", task->id, to.text);
    if (!land_merge_note(&l->git, &l->turn.scratch, r->record.work, to.text))
        return hindered(LAND_TROUBLE);

    /* Work that was handed in later is still to land. */
    int code;
    if (strcmp(r->record.work, task->commit) == 0) {
        code = st_landing_record(l->host->s, task->id, task->token, from.text, to.text);
    } else {
        land_request_note_part(r, to.text);
        code = st_landing_record_part(l->host->s, task->id, task->token, from.text, to.text);
    }
    land_point("land:confirmed");
    return after_call(r, code, LAND_PRESENT);
}

static struct land_step_event retire(struct land_request *r)
{
    r->record.retired++;
    int code = store(r, ST_PULL_REQUEST_MERGED);
    land_point("land:retired");
    if (code == STRATA_OK && r->head_has_landed)
        land_branch_remove(r);
    return after_call(r, code, LAND_OK);
}

struct land_step_event land_request_obey(struct land_request *r, struct land_order order)
{
    switch (order.step) {
    case LAND_READ_REQUEST:
        return read_request(r);
    case LAND_ASK:
        return ask(r);
    case LAND_COMPARE:
        return compare(r);
    case LAND_PUSH:
        return push(r);
    case LAND_NOTE_PUSH:
        return note_push(r);
    case LAND_CONFIRM:
        return confirm(r);
    case LAND_RETIRE:
        return retire(r);
    default:
        ST_ASSERT(order.step == LAND_AWAIT);
        return await(r, order.reason);
    }
}
