/*
 * tool_keys.c - the keys of calls of listed tools.
 *
 *   tool:NAME:HASH:SCOPE:ROUND        the first call. HASH is of the arguments that the rule names.
 *   tool:NAME:HASH:SCOPE:ROUND:HASH   a variant: a later call whose other arguments differ
 *
 * SCOPE is "task-7", "job-HASH" for an occasion that the client names, or "any". A new round begins
 * if the client has denied all calls of the last one, or if the window of the scope "any" is over.
 * Callers that race arrive at the same round, so the ledger lets only one of them run. No window ends
 * while a call is in doubt.
 *
 * The first HASH ignores letter case. So a call that differs only in that is a variant, and a question.
 *
 * If a call lacks an argument that the rule names, only a task or an occasion relates it to other calls.
 * So without those, HASH is of all its arguments, and only an exact repeat has the same key.
 */
#include "actions/agents/tool_keys.h"

#include "api/internal/once_keys.h"
#include "api/internal/remote_ledger.h"
#include "base/os/file_io.h"
#include "base/util/text_scan.h"

#include <inttypes.h>
#include <stdlib.h>
#include <utf8proc.h>

/* Leaves room in a key for the longest name of a task. The hash covers the whole name. Bytes. */
#define NAME_IN_KEY_MAX 80
/* The description of an operation may be cut, but not before this. Bytes. */
#define DESCRIPTION_COMPARED 4096

#define TASK_SCOPE   "task-"
#define FILTER_SCOPE "any"

/* --- arguments -------------------------------------------------------------------------------- */

char *tool_arguments_spelled(const json_t *arguments)
{
    char *text = json_dumps(arguments, JSON_SORT_KEYS | JSON_COMPACT | JSON_ENCODE_ANY);
    out_need_memory(text != NULL);
    return text;
}

static const char *hash_of(struct action_call *call, const char *text)
{
    return action_format(call, "%016" PRIx64, st_checksum(text, strlen(text)));
}

static const char *case_folded(struct action_call *call, const char *text)
{
    uint8_t *folded = NULL;
    (void)utf8proc_map((const uint8_t *)text, 0, &folded, UTF8PROC_NULLTERM | UTF8PROC_CASEFOLD);
    out_need_memory(folded != NULL); /* JSON is valid UTF-8 */
    const char *kept = action_format(call, "%s", (const char *)folded);
    free(folded);
    return kept;
}

/* A dot leads into an object, unless the argument has it in its name. NULL: the call lacks it. */
static json_t *argument_at(json_t *arguments, struct st_str path)
{
    json_t *value = json_object_getn(arguments, path.p, path.n);
    if (value != NULL)
        return value;

    for (value = arguments; path.n > 0;) {
        struct st_str name = st_take_until(&path, '.');
        value = json_object_getn(value, name.p, name.n);
    }
    return value;
}

bool tool_use_lacks_key(const struct tool_use *use, const strata_once_tool *rule)
{
    json_auto_t *arguments = json_loads(use->arguments, JSON_DECODE_ANY, NULL);
    out_need_memory(arguments != NULL);
    for (struct st_str rest = st_str_of(rule->key_from); rest.n > 0;) {
        const json_t *value = argument_at(arguments, st_take_until(&rest, ','));
        bool is_empty = json_is_string(value) && json_string_length(value) == 0;
        if (value == NULL || json_is_null(value) || is_empty)
            return true;
    }
    return false;
}

/* An object, so that the order of the names in the rule makes no difference. */
static const char *key_arguments_text(struct action_call *call, const struct tool_use *use,
                                      const char *key_from)
{
    json_auto_t *arguments = json_loads(use->arguments, JSON_DECODE_ANY, NULL);
    out_need_memory(arguments != NULL);
    json_auto_t *chosen = json_object();
    for (struct st_str rest = st_str_of(key_from); rest.n > 0;) {
        struct st_str path = st_take_until(&rest, ',');
        json_t *value = argument_at(arguments, path);
        if (value != NULL && !json_is_null(value))
            out_need_memory(json_object_setn(chosen, path.p, path.n, value) == 0);
    }

    char *spelled = tool_arguments_spelled(chosen);
    const char *text = action_format(call, "%s", spelled);
    free(spelled);
    return text;
}

/* --- the task --------------------------------------------------------------------------------- */

struct caller_task {
    struct action_call *call;
    const char *agent;
    const char *id;
    uint64_t token;
};

static int take_newest_claim(void *arg, const strata_task *t)
{
    struct caller_task *found = arg;
    if (st_task_is_claimed_by(found->call->s, t, found->agent) && t->token >= found->token) {
        found->id = action_format(found->call, "%s", t->id);
        found->token = t->token;
    }
    return 0;
}

/* A task for "ann@pi" has no claim. The first one is that which `next` gives. */
static int take_assigned(void *arg, const strata_task *t)
{
    struct caller_task *found = arg;
    if (strchr(t->agent, '@') != NULL)
        found->id = action_format(found->call, "%s", t->id);
    return found->id != NULL;
}

static int find_task_of(struct action_call *call, const char *agent, const char **id)
{
    struct caller_task found = {.call = call, .agent = agent};
    strata_task_query claimed = {.size = sizeof claimed, .view = STRATA_TASKS_CLAIMED};
    strata_task_query ready = {.size = sizeof ready, .view = STRATA_TASKS_READY, .agent = agent};

    int code = strata_task_each(call->s, &claimed, take_newest_claim, &found);
    if (code == STRATA_OK && found.id == NULL)
        code = strata_task_each(call->s, &ready, take_assigned, &found);

    *id = found.id;
    return code;
}

/* A sub-agent without a task of its own works on that of its parent. */
static int find_task(struct action_call *call, const struct tool_use *use, const char **id)
{
    const char *started_for = call->caller.task;
    strata_task t;
    int code = STRATA_OK;

    *id = NULL;
    if (started_for != NULL && started_for[0] != '\0') {
        code = strata_task_get(call->s, started_for, &t);
        if (code == STRATA_OK)
            *id = action_format(call, "%s", t.id);
        return code;
    }

    if (call->caller.agent != NULL)
        code = find_task_of(call, call->caller.agent, id);
    if (code == STRATA_OK && *id == NULL && use->parent != NULL)
        code = find_task_of(call, use->parent, id);
    return code;
}

/* --- earlier calls ---------------------------------------------------------------------------- */

bool tool_call_was_not_made(const strata_operation *o)
{
    struct st_str evidence = st_str_of(o->evidence);
    return o->state == STRATA_OP_FAILED && st_take_text(&evidence, TOOL_CALL_NOT_MADE);
}

struct earlier_calls {
    struct action_call *call;
    const char *prefix;       /* up to the round */
    const char *variant_hash; /* of this call */

    uint64_t round;      /* the last one; 0: there is none */
    bool round_counts;   /* it has a call that the client did not deny */
    bool round_is_open;  /* its first call waits, or a call still runs or is in doubt */
    uint64_t latest_ms;  /* when a call last began */
    const char *variant; /* the key under which this call waits; NULL: none */
};

static int note_earlier_call(void *arg, const strata_operation *o)
{
    struct earlier_calls *calls = arg;
    struct st_str rest = st_str_of(o->key);
    uint64_t round;
    if (!st_take_text(&rest, calls->prefix))
        return 1;
    if (!st_take_digits(&rest, UINT32_MAX, &round))
        return 0;

    bool is_first = !st_take_text(&rest, ":");
    bool waits = o->state == STRATA_OP_PROPOSED;
    if (waits && !is_first && strcmp(rest.p, calls->variant_hash) == 0)
        calls->variant = action_format(calls->call, "%s", o->key);

    if (round > calls->round) {
        calls->round = round;
        calls->round_counts = calls->round_is_open = false;
    }
    if (tool_call_was_not_made(o))
        return 0;

    /* A first call that was rejected never started, and holds for the window too. */
    uint64_t began_ms = is_first && o->started_ms == 0 ? o->proposed_ms : o->started_ms;
    /* Whoever was blocked by a doubt tries again when an operator has settled it. */
    if (o->started_ms != 0 && o->person[0] != '\0' && o->ended_ms > began_ms)
        began_ms = o->ended_ms;
    if (began_ms > calls->latest_ms)
        calls->latest_ms = began_ms;

    if (round == calls->round) {
        calls->round_counts = true;
        calls->round_is_open |= is_first && waits;
        calls->round_is_open |= o->state == STRATA_OP_EXECUTING || o->state == STRATA_OP_IN_DOUBT;
    }
    return 0;
}

struct task_call_search {
    struct action_call *call;
    const char *prefix; /* up to the task */
    uint64_t latest_ms;
    const char *task;
    bool is_in_doubt;
};

static int note_call_of_task(void *arg, const strata_operation *o)
{
    struct task_call_search *search = arg;
    struct st_str rest = st_str_of(o->key);
    if (!st_take_text(&rest, search->prefix))
        return 1;

    search->is_in_doubt = o->state == STRATA_OP_IN_DOUBT;
    bool is_latest = o->started_ms > search->latest_ms && !tool_call_was_not_made(o);
    if (is_latest || search->is_in_doubt) {
        struct st_str task = st_take_until(&rest, ':');
        search->latest_ms = o->started_ms;
        search->task = action_format(search->call, "%.*s", (int)task.n, task.p);
    }
    return search->is_in_doubt;
}

/* An agent may have lost its claim, or not have taken the task yet. So a call without a task counts
 * for an unfinished task that has made it within the window, and for any task that has it in doubt. */
static int find_task_with_call(struct action_call *call, const char *stem, uint64_t window_ms,
                               const char **id)
{
    uint64_t now_ms = out_now_ms();
    struct task_call_search search = {
        .call = call,
        .prefix = action_format(call, "%s" TASK_SCOPE, stem),
        .latest_ms = now_ms > window_ms ? now_ms - window_ms : 0,
    };
    int code = strata_op_each(call->s, 0, search.prefix, 0, note_call_of_task, &search);
    if (code != STRATA_OK || search.task == NULL)
        return code;

    strata_task t;
    code = strata_task_get(call->s, search.task, &t);
    if (code == STRATA_OK && (!t.finished || search.is_in_doubt))
        *id = search.task;
    return code == STRATA_NOT_FOUND ? STRATA_OK : code;
}

/* --- keys ------------------------------------------------------------------------------------- */

/* "tool:NAME:HASH:" */
static const char *stem_of(struct action_call *call, const struct tool_use *use,
                           const strata_once_tool *rule, bool ignores_case)
{
    char name[STRATA_ONCE_TOOL_SIZE];
    strata_once_tool_plain_name(use->name, name);

    const char *arguments = use->arguments;
    if (rule->key_from[0] != '\0')
        arguments = key_arguments_text(call, use, rule->key_from);
    if (ignores_case)
        arguments = case_folded(call, arguments);
    const char *hash = hash_of(call, action_format(call, "%s %s", name, arguments));
    return action_format(call, "tool:%.*s:%s:", NAME_IN_KEY_MAX, name, hash);
}

static const char *scope_of(struct action_call *call, const char *occasion, const char *task)
{
    /* The next run for a task may be started by another job, or by none. */
    if (task != NULL)
        return action_format(call, TASK_SCOPE "%s", task);
    if (occasion != NULL)
        return action_format(call, "job-%s", hash_of(call, occasion));
    return FILTER_SCOPE;
}

static void set_round(struct action_call *call, struct tool_keys *keys, struct st_str prefix,
                      uint64_t round)
{
    keys->first = action_format(call, "%.*s%" PRIu64, (int)prefix.n, prefix.p, round);
    keys->variant = action_format(call, "%s:%s", keys->first, hash_of(call, keys->arguments));
}

/* `task` is the caller's own, or NULL. */
static int find_round(struct action_call *call, const struct tool_use *use,
                      const strata_once_tool *rule, const char *task, const char *stem,
                      struct tool_keys *out)
{
    *out = (struct tool_keys){.arguments = use->arguments, .task = task};
    const char *occasion = use->occasion;

    int code = STRATA_OK;
    if (task == NULL)
        code = find_task_with_call(call, stem, rule->window_ms, &out->task);
    if (code != STRATA_OK)
        return code;

    struct earlier_calls calls = {
        .call = call,
        .prefix = action_format(call, "%s%s:", stem, scope_of(call, occasion, out->task)),
        .variant_hash = hash_of(call, out->arguments),
    };
    code = strata_op_each(call->s, 0, calls.prefix, 0, note_earlier_call, &calls);

    out->is_filtered = out->task == NULL && occasion == NULL;
    bool window_is_over = out->is_filtered && !calls.round_is_open &&
                          calls.latest_ms + rule->window_ms <= out_now_ms();
    bool round_holds = calls.round_counts && !window_is_over;
    set_round(call, out, st_str_of(calls.prefix), round_holds ? calls.round : calls.round + 1);

    if (calls.variant != NULL) {
        out->variant = calls.variant;
        out->variant_waits = true;
    }
    return code;
}

/* A round that began before format 5 still holds under its own keys. */
static int find_keys(struct action_call *call, const struct tool_use *use,
                     const strata_once_tool *rule, const char *task, struct tool_keys *out)
{
    const char *literal = stem_of(call, use, rule, false);
    const char *folded = stem_of(call, use, rule, true);
    int code = find_round(call, use, rule, task, literal, out);
    if (code != STRATA_OK || strcmp(literal, folded) == 0)
        return code;

    bool holds = out->variant_waits || st_operation_is_taken(call->s, out->first);
    return holds ? STRATA_OK : find_round(call, use, rule, task, folded, out);
}

/* Whether exactly this call may have been made under these keys: for a task, or by 0.6.0. */
static bool may_be_recorded(strata *s, const struct tool_keys *keys)
{
    strata_operation known;
    if (strata_op_get(s, keys->variant, &known) != STRATA_NOT_FOUND)
        return true;
    if (strata_op_get(s, keys->first, &known) == STRATA_NOT_FOUND)
        return false;

    const strata_op_description *first;
    if (strata_op_describe(s, keys->first, &first) != STRATA_OK)
        return true;

    const char *after_name = strchr(first->command, ' ');
    return after_name == NULL ||
           strncmp(after_name + 1, keys->arguments, DESCRIPTION_COMPARED) == 0;
}

int tool_keys_find(struct action_call *call, const struct tool_use *use,
                   const strata_once_tool *rule, struct tool_keys *out)
{
    const char *task;
    int code = find_task(call, use, &task);
    if (code == STRATA_OK)
        code = find_keys(call, use, rule, task, out);
    if (code != STRATA_OK)
        return code;

    bool stands_alone = task == NULL && use->occasion == NULL && tool_use_lacks_key(use, rule);
    if (!stands_alone || may_be_recorded(call->s, out))
        return STRATA_OK;

    strata_once_tool by_all_arguments = *rule;
    by_all_arguments.key_from = "";
    return find_keys(call, use, &by_all_arguments, NULL, out);
}

static int list_key(void *keys, const strata_operation *o)
{
    st_buf_add_item(keys, st_str_of(o->key));
    return 0;
}

int tool_keys_find_doubt(struct action_call *call, const struct tool_use *use, const char **key)
{
    char name[STRATA_ONCE_TOOL_SIZE];
    strata_once_tool_plain_name(use->name, name);
    const char *prefix = action_format(call, "tool:%.*s:", NAME_IN_KEY_MAX, name);

    ST_AUTO(st_buf_release) struct st_buf keys = st_buf_new();
    int code = strata_op_each(call->s, STRATA_OP_IN_DOUBT, prefix, 0, list_key, &keys);
    out_need_memory(!keys.failed);

    *key = NULL;
    for (struct st_str rest = st_buf_str(&keys); rest.n > 0 && *key == NULL;) {
        struct st_str one = st_take_until(&rest, '\0');
        if (st_text_starts(one, prefix) &&
            st_operation_has_parameters(call->s, one.p, st_str_of(use->arguments)))
            *key = action_format(call, "%s", one.p);
    }
    return code;
}

void tool_keys_skip(struct action_call *call, struct tool_keys *keys)
{
    const char *round = strrchr(keys->first, ':') + 1;
    struct st_str prefix = {keys->first, (size_t)(round - keys->first)};
    set_round(call, keys, prefix, strtoull(round, NULL, 10) + 1);
}
