/*
 * landing_rule_earlier.c - finds the texts that a rule had elsewhere; see api/internal/front_rules.h.
 *
 * The directory of the texts is named after the path of the state, so a moved folder or another clone has a new one. The
 * old one is still beside it. Another machine has neither. So the log has the texts of a rule that `run` has proposed, in
 * the attributes "offer PART_at", each behind a time; that name spares two replicas a conflict. A text that an operator has typed may contain a secret, and never goes there.
 */
#include "api/internal/front_rules.h"
#include "api/landing/landing_rule_parts.h"

#include "base/os/file_replace.h"
#include "base/util/text_scan.h"

#include <stdio.h>
#include <stdlib.h>

_Static_assert(ST_LAND_PARTS <= ST_EARLIER_PARTS_MAX, "each part needs a place");

#define OFFER_PREFIX "offer "

static const char **text_in(strata_landing_change *change, enum st_landing_part part)
{
    const char **const members[ST_LAND_PARTS] = {
        [ST_LAND_TARGET] = &change->target,
        [ST_LAND_CHECK] = &change->check,
        [ST_LAND_SETUP] = &change->setup,
        [ST_LAND_SETUP_WHEN] = &change->setup_when,
        [ST_LAND_FOLDER] = &change->folder,
        [ST_LAND_MESSAGE] = &change->message,
        [ST_LAND_FROM] = &change->from,
        [ST_LAND_AUTO_MERGE] = &change->auto_merge,
        [ST_LAND_REUSE_TREES] = &change->reuse_trees,
        [ST_LAND_CONFINE] = &change->confine,
        [ST_LAND_CONFINE_READ] = &change->confine_read,
        [ST_LAND_CONFINE_WRITE] = &change->confine_write,
        [ST_LAND_CONFINE_ENV] = &change->confine_env,
        [ST_LAND_GUARD] = &change->guard,
        [ST_LAND_GUARD_EXISTING] = &change->guard_existing,
        [ST_LAND_VIA] = &change->via,
        [ST_LAND_HOLD_ADDED] = &change->hold_added,
    };
    return members[part];
}

/* --- offers in the log ------------------------------------------------------------------------ */

static void name_offer(enum st_landing_part part, char out[ST_LANDING_ATTRIBUTE_SIZE])
{
    (void)snprintf(out, ST_LANDING_ATTRIBUTE_SIZE, OFFER_PREFIX "%s_at",
                   st_landing_part_names[part]);
}

/* Within a read. Lent until the next one; empty if there is none. */
static struct st_str offer_of(strata *s, enum st_landing_part part)
{
    char attribute[ST_LANDING_ATTRIBUTE_SIZE];
    name_offer(part, attribute);

    struct st_attribute a;
    struct st_str value = {0};
    if (st_task_shown(s, ST_LANDING_ENTITY, attribute, &value, &a) != ST_OK || value.n == 0)
        return ST_STR("");

    (void)st_take_until(&value, ' ');
    return value;
}

/* An offer is withdrawn by a time without a text. False: out of memory. */
static bool add_offer(strata *s, enum st_landing_part part, const char *text,
                      struct st_arena *texts, struct st_op *out)
{
    char attribute[ST_LANDING_ATTRIBUTE_SIZE];
    name_offer(part, attribute);

    char now[ST_TIME_SIZE] = "";
    (void)st_task_time(s->log.env->wall_ms(s->log.env->ctx), now);
    ST_AUTO(st_buf_release) struct st_buf dated = st_buf_new();
    st_buf_printf(&dated, "%s %s", now, text);

    const char *name = st_arena_text(texts, st_str_of(attribute));
    const char *value = st_arena_text(texts, st_buf_str(&dated));
    *out = st_task_op(ST_OP_SET, ST_LANDING_ENTITY, name, st_str_of(value));
    return name != NULL && value != NULL && !dated.failed;
}

int st_landing_offers_update(strata *s, const struct st_landing_texts *given, bool publishes)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_arena_reset) struct st_arena texts = {NULL};
    struct st_op ops[ST_LAND_PARTS];
    struct st_record r = st_lib_record(s, ops, 0);
    bool has_memory = true;
    for (enum st_landing_part part = 0; part < ST_LAND_PARTS && has_memory; part++) {
        const char *text = given->parts[part];
        if (text == NULL || !st_landing_is_local(part))
            continue;

        struct st_str offer = offer_of(s, part);
        if (!st_str_equal(st_str_of(text), offer) && (publishes || offer.n > 0))
            has_memory = add_offer(s, part, publishes ? text : "", &texts, &ops[r.op_count++]);
    }

    st_lib_end(s);
    if (!has_memory)
        return st_lib_no_memory(s);
    return r.op_count > 0 ? st_lib_append(s, &r, NULL, NULL, ST_APPEND_UNGUARDED) : STRATA_OK;
}

int st_rules_publish(strata *s, const strata_landing_change *rule)
{
    struct st_landing_texts texts;
    st_landing_texts_of(rule, &texts);
    return st_landing_offers_update(s, &texts, true);
}

/* --- other directories on this machine -------------------------------------------------------- */

struct sibling_search {
    const strata *s;
    struct st_pathname above; /* all directories of rules */
    const char *name;         /* of the file */
    int64_t newest_ns;
    char *text; /* of the newest file; NULL: there is none */
};

static void take_if_newer(struct sibling_search *x, const char *path)
{
    char *text = st_file_read(path, ST_VALUE_SIZE_MAX, NULL);
    int64_t changed_ns = text != NULL ? st_file_mtime_ns(path) : 0;
    if (changed_ns <= x->newest_ns || st_landing_text_is_outdated(x->s, path, text)) {
        free(text);
        return;
    }

    free(x->text);
    x->text = text;
    x->newest_ns = changed_ns;
}

static int look_in_sibling(void *arg, const char *directory)
{
    struct sibling_search *x = arg;
    const char *dash = strchr(directory, '-');
    if (dash == NULL || strcmp(dash + 1, x->s->workspace_id) != 0)
        return 0;

    struct st_pathname path = st_path_in(x->above.text, "%s/%s", directory, x->name);
    take_if_newer(x, path.text);
    return 0;
}

/* The caller frees it. NULL: there is none. */
static char *sibling_text(const strata *s, enum st_landing_part part, const char *scope)
{
    struct st_pathname own;
    struct sibling_search x = {.s = s};
    if (!st_landing_local_path(s, part, scope, &own) || !st_landing_local_dir(s, &x.above))
        return NULL;

    *strrchr(x.above.text, '/') = '\0';
    x.name = strrchr(own.text, '/') + 1;
    const struct st_env *env = st_env_posix();
    (void)env->list(env->ctx, x.above.text, look_in_sibling, &x);
    return x.text;
}

/* --- both ------------------------------------------------------------------------------------- */

static bool is_listed(const char *lines, const char *name)
{
    return st_text_lists(st_str_of(lines), '\n', st_str_of(name));
}

/* Within a read. False: out of memory. */
static bool add_part(strata *s, enum st_landing_part part, const char *scope,
                     struct st_arena *texts, struct st_earlier_rule *out)
{
    char *of_sibling = sibling_text(s, part, scope);
    struct st_str text = st_str_of(of_sibling);
    if (text.n == 0 && scope[0] == '\0') {
        text = offer_of(s, part);
        out->is_from_log |= text.n > 0;
    }

    const char *kept = text.n > 0 ? st_arena_text(texts, text) : "";
    free(of_sibling);
    if (text.n == 0)
        out->lacking[out->lacking_count++] = st_landing_part_names[part];
    if (kept == NULL || kept[0] == '\0')
        return kept != NULL;

    *text_in(&out->change, part) = kept;
    out->parts[out->count].name = st_landing_part_names[part];
    out->parts[out->count++].text = kept;
    return true;
}

/* Within a read. */
static enum st_code find_parts(strata *s, const char *scope, struct st_arena *texts,
                               struct st_earlier_rule *out)
{
    struct st_landing_rule in_log = {0};
    strata_landing_settings here;
    enum st_code code = st_landing_scope_read(s, scope, &in_log);
    if (code == ST_OK)
        code = st_landing_scope_lend(s, scope, &here);
    if (code != ST_OK || here.missing[0] == '\0')
        return code;

    /* A run works without reuse, so that part is never missing. But it belongs to the rule. */
    bool lacks_reuse =
        st_landing_is_on(&in_log, ST_LAND_REUSE_TREES) && here.reuse_trees[0] == '\0';
    for (enum st_landing_part part = 0; part < ST_LAND_PARTS; part++) {
        bool is_wanted = is_listed(here.missing, st_landing_part_names[part]) ||
                         (part == ST_LAND_REUSE_TREES && lacks_reuse && out->count > 0);
        if (is_wanted && !add_part(s, part, scope, texts, out))
            return ST_NO_MEMORY;
    }
    return ST_OK;
}

int st_earlier_rule_find(strata *s, const char *channel, const char *task, struct st_arena *texts,
                         struct st_earlier_rule *out)
{
    char scope[ST_SCOPE_SIZE] = "";
    *out = (struct st_earlier_rule){.change.size = sizeof out->change};
    if (channel[0] != '\0') {
        (void)snprintf(scope, sizeof scope, ST_CHANNEL_SCOPE "%s", channel);
        out->change.channel = channel;
    } else if (task[0] != '\0') {
        (void)snprintf(scope, sizeof scope, "#%s", task);
        out->change.task = task;
    }

    int code = st_lib_begin(s);
    return code == STRATA_OK ? st_lib_end_with(s, find_parts(s, scope, texts, out)) : code;
}
