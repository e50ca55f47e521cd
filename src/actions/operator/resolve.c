/*
 * resolve.c - the action `resolve`, which settles conflicts between values.
 *
 * The answer names the fact and the value that was taken, and the entry is gone once it is settled.
 * So the action looks the entry up first.
 */
#include "actions/operator/case_option.h"

#include "actions/dispatch/parse_times.h"
#include "actions/facts/fact_params.h"
#include "actions/operator/resolve_deletion.h"
#include "actions/operator/resolve_file.h"
#include "actions/pending/cases.h"

#include <ctype.h>
#include <stdlib.h>

/* More values than any conflict has. */
#define TAKE_NUMBER_MAX 1000000

static const struct param param_take = {
    .name = "take",
    .option = "--take",
    .placeholder = "N|latest",
    .help = "keep the value with this number, or the latest",
    .type = PARAM_WORD,
};
static const struct param param_new_value = {
    .name = "value",
    .option = "--value",
    .placeholder = "V",
    .help = "write this value instead; accepts `-` and @FILE",
    .type = PARAM_TEXT,
};
static const struct param param_seen = {
    .name = "seen",
    .option = "--seen",
    .help = "mark an overwritten value as seen",
    .type = PARAM_FLAG,
};
static const struct param param_all_conflicts = {
    .name = "all",
    .option = "--all",
    .help = "settle all conflicts with --take latest, or all overwritten values with --seen",
    .type = PARAM_FLAG,
};
static const struct param param_under = {
    .name = "under",
    .option = "--under",
    .placeholder = "ENTITY",
    .help = "with --all: only the conflicts of this entity",
    .type = PARAM_NAME,
};
static const struct param param_file = {
    .name = "file",
    .option = "--file",
    .placeholder = "PATH",
    .help = "settle all conflicts in this file, with --from or --take latest; PATH is as `pending` "
            "shows it, or begins with ./",
    .type = PARAM_WORD,
};
static const struct param param_from = {
    .name = "from",
    .option = "--from",
    .placeholder = "REPLICA",
    .help = "keep this replica's versions; where it has none, or several, the conflict stays open",
    .type = PARAM_WORD,
};
static const struct param param_checksum = {
    .name = "checksum",
    .option = "--checksum",
    .placeholder = "SUM",
    .help = "exit with 3 if the file's conflicts have changed since `strata pending` printed this",
    .type = PARAM_WORD,
};

/* --- how the parameters fit together ---------------------------------------------------------- */

static int count_ways(const struct action_call *call)
{
    return action_given(call, &param_take) + action_given(call, &param_new_value) +
           action_given(call, &param_seen);
}

static int refuse_ways(struct action_call *call)
{
    return action_usage(call, "give one of --take N, --take latest, --value V, --seen");
}

static bool takes_latest(const struct action_call *call)
{
    const char *take = action_text(call, &param_take);
    return take != NULL && strcmp(take, "latest") == 0;
}

static bool may_be_task(const char *id)
{
    return isdigit((unsigned char)id[0]) != 0;
}

static int check_for_one(struct action_call *call)
{
    const char *id = action_text(call, &param_case);
    if (id == NULL)
        return action_usage(call,
                            "resolve needs an ID from `strata pending`, or --all --take latest");
    if (action_given(call, &param_under))
        return action_usage(call, "--under goes with --all");

    /* `resolve 12` may mean a failed task. So that call goes on, to get advice about the task. */
    int ways = count_ways(call);
    if (ways > 1 || (ways == 0 && !may_be_task(id)))
        return refuse_ways(call);

    if (action_given(call, &param_link) && !action_given(call, &param_new_value))
        return action_usage(call, "--link goes with --value");
    return STRATA_OK;
}

static int read_number(struct action_call *call, size_t *number)
{
    const char *what = "--take (a number or `latest`)";
    const char *text = action_text(call, &param_take);
    char *end;
    uint64_t typed = strtoull(text, &end, 10);

    if (!isdigit((unsigned char)text[0]) || *end != '\0')
        return action_usage(call, TYPED_NUMBER_WRONG, what, say_shown(text).text);
    if (typed > TAKE_NUMBER_MAX)
        return action_usage(call, "%s is at most %d", what, TAKE_NUMBER_MAX);
    if (typed == 0)
        return action_usage(call, "--take counts from 1");

    *number = (size_t)typed;
    return STRATA_OK;
}

static int read_resolution(struct action_call *call, strata_resolution *resolution)
{
    *resolution = (strata_resolution){.size = sizeof *resolution, .take = STRATA_TAKE_LATEST};
    if (action_given(call, &param_take) && !takes_latest(call)) {
        resolution->take = STRATA_TAKE_NUMBER;
        return read_number(call, &resolution->number);
    }

    if (action_given(call, &param_new_value)) {
        struct st_str value = action_value(call, &param_new_value)->text;
        resolution->take = STRATA_TAKE_VALUE;
        resolution->value = value.p;
        resolution->value_size = value.n;
        resolution->link = action_given(call, &param_link);
    }
    return STRATA_OK;
}

/* --- the entry that is settled ---------------------------------------------------------------- */

struct settled_entry {
    const char *id;
    const strata_resolution *resolution;

    bool found;
    char entity[STRATA_NAME_SIZE_MAX + 1], attribute[STRATA_NAME_SIZE_MAX + 1];
    size_t value_count;
    char taken[256]; /* enough of the value that stays to recognise it */
};

static void describe_taken(struct settled_entry *entry, const strata_pending *pending)
{
    const strata_resolution *resolution = entry->resolution;
    if (resolution->take == STRATA_TAKE_VALUE) {
        out_clean(resolution->value, entry->taken, sizeof entry->taken);
        return;
    }

    for (size_t i = 0; i < pending->count; i++) {
        const strata_item *item = &pending->items[i];
        bool is_taken = resolution->number != 0 ? i + 1 == resolution->number : item->shown;
        if (!is_taken)
            continue;

        const char *value = item->kind == STRATA_ITEM_ABSENT ? "no value (unset)" : item->value;
        out_clean(value, entry->taken, sizeof entry->taken);
    }
}

static int copy_entry(void *arg, const strata_pending *pending)
{
    struct settled_entry *entry = arg;
    if (strcmp(pending->id, entry->id) != 0)
        return 0;

    entry->found = true;
    entry->value_count = pending->count;
    (void)snprintf(entry->entity, sizeof entry->entity, "%s", pending->entity);
    (void)snprintf(entry->attribute, sizeof entry->attribute, "%s", pending->attribute);
    describe_taken(entry, pending);
    return 1;
}

static int refuse_gone(struct action_call *call, const char *id)
{
    action_refuse(call, STRATA_NOT_FOUND, CASE_GONE_HINT, "%s",
                  case_gone_message(call->s, id).text);
    return action_recommend(call, "pending");
}

static int refuse_task(struct action_call *call, const char *id, const strata_task *task)
{
    if (strata_task_stage(task) != STRATA_STAGE_FAILED) {
        const char *hint = action_format(call, "see: strata pending, and strata show %s", task->id);
        action_refuse(call, STRATA_INVALID, hint,
                      "%s is a task, and %s; its pending values have their own IDs", id,
                      task->state);
        return action_recommend(call, "pending");
    }

    const char *hint = action_format(call,
                                     "strata update %s --reopen tries it again; strata cancel %s "
                                     "cancels it and unblocks the tasks that wait for it",
                                     task->id, task->id);
    action_refuse(call, STRATA_INVALID, hint, "%s is a failed task, not a conflict", id);
    return action_recommend(call, "update");
}

/* No conflict has this id. The error says what else it may name. */
static int refuse_unknown(struct action_call *call, const char *id)
{
    bool is_other_case = strchr(id, ':') != NULL;
    if (is_other_case) {
        action_refuse(call, STRATA_NOT_FOUND, "`strata pending` shows the commands that answer it",
                      "%s is not a conflict", say_shown(id).text);
        return action_recommend(call, "pending");
    }

    strata_task task;
    if (may_be_task(id) && strata_task_get(call->s, id, &task) == STRATA_OK)
        return refuse_task(call, id, &task);
    return refuse_gone(call, id);
}

static int find_entry(struct action_call *call, struct settled_entry *entry)
{
    int kind = action_given(call, &param_seen) ? STRATA_PENDING_UNSEEN : STRATA_PENDING_CONFLICT;
    int code = strata_pending_each(call->s, kind, 0, copy_entry, entry);
    if (code != STRATA_OK && code != STRATA_NOT_FOUND)
        return code;

    if (!entry->found)
        return refuse_unknown(call, entry->id);
    if (count_ways(call) == 0)
        return refuse_ways(call);

    /* With a checksum, a missing value means that the values have changed. The library says that. */
    bool has_checksum = strcmp(entry->id, action_text(call, &param_case)) != 0;
    if (entry->resolution->number > entry->value_count && !has_checksum) {
        action_refuse(call, STRATA_INVALID, "see: strata pending", "%s has only %zu values",
                      entry->id, entry->value_count);
        return action_recommend(call, "pending");
    }
    return STRATA_OK;
}

/* --- settling one ----------------------------------------------------------------------------- */

static const char *case_as_text(struct action_call *call, const json_t *open_case)
{
    char *text = NULL;
    size_t size = 0;
    FILE *f = open_memstream(&text, &size);
    out_need_memory(f != NULL);
    case_put(f, open_case, CASE_LINES_LISTED);
    out_need_memory(fclose(f) == 0);

    const char *kept = action_format(call, "%s", text);
    free(text);
    return kept;
}

/* The values have changed since the caller saw them. So a text shows them as they are now. */
static int refuse_changed(struct action_call *call, const char *id)
{
    int code = action_fail(call, STRATA_CONFLICT);
    if (call->out == NULL)
        return code;

    json_auto_t *waiting = NULL;
    (void)cases_list(call->s, &(struct case_query){.id = id}, &waiting);
    const json_t *open_case = json_array_get(json_object_get(waiting, "cases"), 0);
    if (open_case != NULL)
        call->error.details = case_as_text(call, open_case);
    return code;
}

static int resolve_one(struct action_call *call)
{
    strata_resolution resolution;
    if (check_for_one(call) != STRATA_OK || read_resolution(call, &resolution) != STRATA_OK)
        return call->error.code;

    struct settled_entry entry = {.id = case_id(call), .resolution = &resolution};
    int code = find_entry(call, &entry);
    if (code != STRATA_OK)
        return code;

    bool only_seen = action_given(call, &param_seen);
    const char *exact_id = action_text(call, &param_case);
    strata_written written = {0};
    code = strata_resolve(call->s, exact_id, only_seen ? NULL : &resolution, &written);
    if (code == STRATA_NOT_FOUND)
        return refuse_gone(call, entry.id);
    if (code == STRATA_CONFLICT)
        return refuse_changed(call, entry.id);
    if (code != STRATA_OK)
        return code;

    if (only_seen)
        return action_pack(call, "{s:s,s:s,s:s,s:s}", "seen", entry.id, "entity", entry.entity,
                           "attribute", entry.attribute, "id", written.id);

    if (strata_entity_kind(entry.entity) == STRATA_ENTITY_DOCUMENT)
        resolve_note_if_merged(call, entry.attribute);
    return action_pack(call, "{s:s,s:s,s:s,s:s,s:s,s:o}", "settled", entry.id, "entity",
                       entry.entity, "attribute", entry.attribute, "value", entry.taken, "id",
                       written.id, "time", out_json_time(written.time_ms));
}

static void say_settled(struct action_call *call)
{
    const char *id = out_json_get(call->result, "id");
    const char *entity = out_json_get(call->result, "entity");
    const char *attribute = out_json_get(call->result, "attribute");
    const char *value = out_json_get(call->result, "value");

    bool is_file = strata_entity_kind(entity) == STRATA_ENTITY_DOCUMENT;
    if (is_file && out_ends_with(attribute, STRATA_MISSING_MARK)) {
        int lines_size = (int)strcspn(attribute, ",");
        bool kept = strncmp(value, "keep", strlen("keep")) == 0;
        action_say_done(call, id, "the %.*s are %s", lines_size, attribute,
                        kept ? "kept" : "removed");
        return;
    }
    action_say_done(call, id, "%s %s = %s (settled; the other values stay in the history)",
                    say_name(entity).text, say_name(attribute).text, value);
}

/* --- settling all ----------------------------------------------------------------------------- */

struct unseen_ids {
    const char *entity; /* NULL: any */
    json_t *ids;
};

static int collect_id(void *arg, const strata_pending *pending)
{
    struct unseen_ids *found = arg;
    if (found->entity == NULL || strcmp(found->entity, pending->entity) == 0)
        out_need_memory(json_array_append_new(found->ids, json_string(pending->id)) == 0);
    return 0;
}

static int mark_all_seen(strata *s, const char *entity, size_t *count)
{
    json_auto_t *ids = json_array();
    int code = strata_pending_each(s, STRATA_PENDING_UNSEEN, 0, collect_id,
                                   &(struct unseen_ids){entity, ids});
    while (code == STRATA_OK && *count < json_array_size(ids)) {
        code = strata_resolve(s, json_string_value(json_array_get(ids, *count)), NULL, NULL);
        if (code == STRATA_NOT_FOUND) /* one mark covers all values that a record overwrote */
            code = STRATA_OK;
        *count += code == STRATA_OK;
    }
    return code;
}

static int resolve_all(struct action_call *call)
{
    if (action_given(call, &param_case))
        return action_usage(call, "give either ID or --all");
    bool only_seen = action_given(call, &param_seen);
    if (count_ways(call) != 1 || !(takes_latest(call) || only_seen))
        return action_usage(call, "--all goes with --take latest only, or with --seen");

    size_t count = 0;
    const char *entity = action_text(call, &param_under);
    int code = only_seen ? mark_all_seen(call->s, entity, &count)
                         : strata_resolve_all(call->s, entity, &count);
    if (code == STRATA_OK && only_seen && entity == NULL)
        code = resolve_accept_unseen_removals(call->s, &count);
    if (code != STRATA_OK)
        return action_fail_midway(call, code, count);
    return action_pack(call, "{s:I}", "count", (json_int_t)count);
}

static void say_all_settled(struct action_call *call)
{
    json_int_t count = json_integer_value(json_object_get(call->result, "count"));
    const char *digits = action_format(call, "%lld", count);
    if (action_given(call, &param_seen))
        action_say_done(call, digits, "marked %s as seen; the values stay in the history", digits);
    else
        action_say_done(call, digits,
                        "settled %s by the latest value; the other values stay in the history",
                        digits);
}

/* --- settling a file -------------------------------------------------------------------------- */

static struct whole_file_answer file_answer_of(const struct action_call *call)
{
    return (struct whole_file_answer){
        .path = action_text(call, &param_file),
        .replica = action_text(call, &param_from),
        .checksum = action_text(call, &param_checksum),
    };
}

static int check_for_file(struct action_call *call)
{
    if (action_given(call, &param_case) || action_given(call, &param_all_conflicts) ||
        action_given(call, &param_under))
        return action_usage(call, "--file goes without ID, --all and --under");

    bool has_replica = action_given(call, &param_from);
    int ways = count_ways(call) + has_replica + action_given(call, &param_link);
    if (ways != 1 || !(has_replica || takes_latest(call)))
        return action_usage(call, "--file goes with either --from REPLICA or --take latest");
    return STRATA_OK;
}

/* --- the action ------------------------------------------------------------------------------- */

static int resolve(struct action_call *call)
{
    struct whole_file_answer answer = file_answer_of(call);
    bool is_for_many = action_given(call, &param_all_conflicts) || answer.path != NULL;
    if (resolve_is_about_deletion(call))
        return resolve_deletion(call, is_for_many || count_ways(call) > 0);
    if (answer.path != NULL)
        return check_for_file(call) == STRATA_OK ? resolve_file(call, &answer) : call->error.code;
    if (answer.replica != NULL || answer.checksum != NULL)
        return action_usage(call, "--from and --checksum go with --file");

    return action_given(call, &param_all_conflicts) ? resolve_all(call) : resolve_one(call);
}

static void resolve_text(struct action_call *call, FILE *f)
{
    (void)f;
    struct whole_file_answer answer = file_answer_of(call);
    if (answer.path != NULL)
        resolve_file_text(call, &answer);
    else if (resolve_is_about_deletion(call))
        resolve_say_deletion(call);
    else if (action_given(call, &param_all_conflicts))
        say_all_settled(call);
    else if (action_given(call, &param_seen))
        action_say_done(call, out_json_get(call->result, "id"), "marked %s as seen",
                        out_json_get(call->result, "seen"));
    else
        say_settled(call);
}

const struct action resolve_actions[] = {
    {
        .name = "resolve",
        .params = {&param_case, &param_link, &param_take, &param_new_value, &param_seen,
                   &param_all_conflicts, &param_under, &param_file, &param_from, &param_checksum,
                   &param_restore_deletion, &param_accept_deletion},
        .offered = TO_CLI | TO_PAGE,
        .who = WHO_DEPENDS,
        .run = resolve,
        .text = resolve_text,
        .summary = "settle a pending conflict",
        .details =
            "ID and PATH come from `strata pending`. The values that were not taken stay in the "
            "history.",
        .examples = {{"strata resolve ID --take 2", "the second value"},
                     {"strata resolve ID --value 9091", "another one"},
                     {"strata resolve ID --seen", "mark an overwritten value as seen"},
                     {"strata resolve --file MEMORY.md --from laptop", "a whole file"},
                     {"strata resolve --all --take latest --under api",
                      "all conflicts of one entity"}},
    },
    {0},
};
