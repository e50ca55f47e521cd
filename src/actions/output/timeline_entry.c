/* timeline_entry.c - see timeline_entry.h. Every text is "SUBJECT ACTION by AUTHOR on REPLICA: DETAIL". */
#include "actions/output/timeline_entry.h"

#include "actions/output/escapes_and_times.h"
#include "actions/output/file_changes.h"
#include "actions/output/file_event_words.h"
#include "api/internal/attention.h"
#include "api/internal/front_sharing.h"
#include "engine/causal/occurrence.h"
#include "engine/core/own_entities.h"
#include "engine/markdown/queue_layout.h"

#include <inttypes.h>

struct sentence {
    const char *kind, *name, *action, *detail;
    const char *noun, *verb; /* for the text; NULL: the kind, and the action */
    const char *member;      /* the member of the entry that gets the name; NULL: none */
    const char *id, *agent, *replica;
    const char *holder;  /* the agent whose work it concerns; NULL: none */
    const char *writer;  /* the presumed one of a save; NULL: it is no save */
    const char *machine; /* of an entry of the ledger; NULL or "": unknown */
    uint64_t time_ms;
    const struct out_entry_names *names; /* NULL: the entry is no record, and has no replica */
    bool passive;                        /* it happened by itself; the agent only noticed it */
};

/* Programs know the kinds by their released names. The text has the usual terms. */
static const char *noun_of(const char *kind)
{
    if (strcmp(kind, "copy") == 0)
        return "replica";
    return strcmp(kind, "secret") == 0 ? "access token" : kind;
}

/* Sets *user to the Git user or presumed writer who stands for the agent, or to NULL. Returns " by ann on laptop". */
static json_t *words_of_author(const struct sentence *x, const char **user)
{
    *user = NULL;
    bool names_replica = false;
    if (x->names != NULL) {
        struct st_change_origin origin = st_change_origin(x->agent, x->replica, x->id, x->time_ms);
        (void)snprintf(origin.writer, sizeof origin.writer, "%s",
                       x->writer != NULL ? x->writer : "");
        *user = st_git_user_of(&x->names->users, &origin);
        if (*user == origin.writer) /* it must outlive `origin` */
            *user = x->writer;
        bool is_subject = strcmp(x->kind, "copy") == 0;
        names_replica = strcmp(x->kind, "file") == 0 || (x->names->has_peers && !is_subject);
    }

    const char *author = *user != NULL ? *user : x->agent;
    const char *before_author = author[0] != '\0' ? " by " : "";
    if (x->machine != NULL && x->machine[0] != '\0' && !x->passive)
        return out_json_line("%s%s on %s", before_author, author, x->machine);
    if (!names_replica || strcmp(author, x->replica) == 0)
        return out_json_line("%s%s", before_author, author);
    return out_json_line("%s%s on %s", before_author, author, x->replica);
}

static json_t *entry_of(struct sentence x)
{
    if (x.passive)
        x.agent = "";
    const char *user;
    json_auto_t *author = words_of_author(&x, &user);
    if (author == NULL)
        return NULL;

    const char *verb = x.verb != NULL ? x.verb : x.action;
    const char *after_name = x.name[0] != '\0' ? " " : "";
    const char *before_detail = x.detail[0] != '\0' ? ": " : "";
    json_t *text =
        out_json_line("%s %s%s%s%s%s%s", x.noun != NULL ? x.noun : noun_of(x.kind), x.name,
                      after_name, verb, json_string_value(author), before_detail, x.detail);
    json_t *entry = json_pack("{s:s,s:o,s:s,s:s,s:s,s:s,s:o}", "id", x.id, "time",
                              out_json_time(x.time_ms), "kind", x.kind, "action", x.action, "agent",
                              x.agent, "replica", x.replica, "text", text);
    if (user != NULL)
        entry = out_json_set(entry, "author", out_json_text(user, strlen(user)));
    if (x.holder != NULL && x.holder[0] != '\0')
        entry = out_json_set(entry, "holder", json_string(x.holder));
    return x.member != NULL ? out_json_set(entry, x.member, json_string(x.name)) : entry;
}

/* --- records ---------------------------------------------------------------------------------- */

static const struct {
    const char *kind, *action;
} event_words[] = {
    [STRATA_SET] = {"fact", "set"},       [STRATA_UNSET] = {"fact", "unset"},
    [STRATA_ADD] = {"fact", "extended"},  [STRATA_REMOVE] = {"fact", "reduced"},
    [STRATA_COUNT] = {"fact", "counted"}, [STRATA_BEAT] = {"agent", "status set"},
    [STRATA_SEEN] = {"copy", "updated"},  [STRATA_ACK] = {"fact", "overwrite acknowledged"},
    [STRATA_EDIT] = {"file", "edited"},
};

/* A pause is stored as a fact, which would tell a reader little (api/tasks/task_pauses.c). */
static json_t *with_words_of_pause(json_t *entry, const strata_event *e)
{
    struct st_str name = st_str_of(e->attribute);
    struct st_str word = st_take_until(&name, ' ');
    bool of_worker = st_str_equal(word, ST_STR("stopped"));
    if (!of_worker && !st_str_equal(word, ST_STR("paused")))
        return entry;

    const char *subject = of_worker ? "worker " : "channel ";
    const char *action = of_worker ? "stopped" : "paused";
    if (e->kind == STRATA_UNSET)
        action = "resumed";

    struct st_str reason = st_str_of(e->value);
    struct st_str until = st_take_until(&reason, '\n');
    (void)st_take_until(&reason, '\n');

    const char *scope = name.n > 0 ? subject : "workspace";
    const char *before_until = until.n > 0 ? " " : "";
    const char *before_reason = reason.n > 0 ? ": " : "";
    struct out_excerpt why = out_excerpt(reason.n > 0 ? reason.p : "");
    json_t *text = out_json_line("%s%.*s %s by %s%s%.*s%s%s", scope, (int)name.n, name.p, action,
                                 out_holder(out_author(entry)), before_until, (int)until.n, until.p,
                                 before_reason, why.text);
    return out_json_set(out_json_set(entry, "action", json_string(action)), "text", text);
}

/* `action` has the released word for the operation, so `change` says what became of the file. */
static json_t *entry_of_file(struct sentence x, const strata_event *e)
{
    struct out_file_words words = out_file_event_words(e);
    if (words.verb == NULL)
        return json_null();

    x.kind = x.member = "file";
    x.writer = st_event_presumed_writer(e);
    x.name = strchr(e->entity, ':') + 1;
    if (words.verb[0] != '\0') {
        x.verb = words.verb;
        x.detail = words.detail;
    }
    json_t *entry = out_json_set(entry_of(x), "entity", json_string(e->entity));
    entry = out_json_set(entry, "attribute", json_string(e->attribute));

    const char *change = out_file_change_name(st_file_change_of(e));
    return change[0] != '\0' ? out_json_set(entry, "change", json_string(change)) : entry;
}

json_t *out_entry_of_event(const strata_event *e, const struct out_entry_names *names)
{
    /* The entry of the task has the question already. */
    if (e->kind == STRATA_OP_OTHER || strcmp(e->entity, ST_QUESTIONS_ENTITY) == 0)
        return json_null();
    if (strcmp(e->entity, ST_SCHEDULE_ENTITY) == 0 || st_entity_is_file_data(e->entity))
        return json_null();

    char name[2 * STRATA_NAME_SIZE_MAX + 2];
    struct out_excerpt detail = out_excerpt(e->value);
    struct sentence x = {event_words[e->kind].kind,
                         name,
                         event_words[e->kind].action,
                         detail.text,
                         .id = e->id,
                         .agent = e->agent,
                         .replica = e->replica,
                         .time_ms = e->time_ms,
                         .names = names};
    (void)snprintf(name, sizeof name, "%s%s%s", e->entity, e->attribute[0] != '\0' ? " " : "",
                   e->attribute);
    if (e->kind == STRATA_COUNT) {
        (void)snprintf(detail.text, sizeof detail.text, "%+" PRId64, e->delta);
    } else if (e->kind == STRATA_SEEN) {
        x.name = e->replica;
        x.detail = out_event_begins_epoch(e) ? "it began a new epoch, as after a restart"
                                             : "it received records";
    } else if (e->kind == STRATA_SET && strcmp(e->entity, ST_AWAITED_ENTITY) == 0) {
        x.kind = "agent";
        x.name = x.holder = e->attribute;
        x.action = "awaited";
        (void)snprintf(detail.text, sizeof detail.text, "until %.24s", e->value);
    } else if (e->kind == STRATA_SET && strcmp(e->entity, ST_SECRETS_ENTITY) == 0) {
        /* A grant begins with the line "name NAME", and a revocation is only the name. */
        struct st_str value = {e->value, e->value_size};
        x.kind = "secret";
        x.action = st_take_text(&value, "name ") ? "granted" : "revoked";
        value = st_take_until(&value, '\n');
        (void)snprintf(name, sizeof name, "%.*s", (int)value.n, value.p);
        x.detail = "";
    } else if (strcmp(e->entity, ST_LAYOUT_ENTITY) == 0 && *st_layout_words_of(e->value) != '\0') {
        x.noun = x.member = "queue";
        x.name = "line";
        x.verb = e->kind == STRATA_ADD ? "added" : "removed";
        detail = out_excerpt(st_layout_words_of(e->value));
    } else if (strata_entity_kind(e->entity) == STRATA_ENTITY_DOCUMENT) {
        return entry_of_file(x, e);
    }
    if (e->entity[0] == '\0')
        return entry_of(x);

    json_t *entry = out_json_set(entry_of(x), "entity", json_string(e->entity));
    entry = out_json_set(entry, "attribute", json_string(e->attribute));
    return strcmp(e->entity, ST_RULES_ENTITY) == 0 ? with_words_of_pause(entry, e) : entry;
}

/* The action "held" covers every state in which no agent may take the task. Its detail begins with that state. */
static void reword_hold(struct sentence *x)
{
    struct st_str rest = st_str_of(x->detail);
    bool is_landing = st_take_text(&rest, "landing") && (rest.n == 0 || st_take_text(&rest, ", "));
    x->verb = is_landing ? "submitted to the merge queue" : "put on hold";
    if (is_landing)
        x->detail = rest.p;
}

json_t *out_entry_of_task(const struct task_events *t, const struct out_entry_names *names)
{
    if (t->action == NULL && t->detail.n == 0)
        return json_null();
    json_auto_t *detail = out_json_text(t->detail.n > 0 ? t->detail.p : "", t->detail.n);
    if (detail == NULL)
        return NULL;
    const char *kind = t->is_message ? "message" : "task";
    struct sentence x = {kind,
                         t->entity + 1,
                         t->action != NULL ? t->action : "changed",
                         json_string_value(detail),
                         .member = kind,
                         .holder = t->holder,
                         .id = t->last.id,
                         .agent = t->agent,
                         .replica = t->replica,
                         .time_ms = t->last.time_ms,
                         .names = names};
    if (strcmp(x.action, "held") == 0)
        reword_hold(&x);
    return entry_of(x);
}

/* --- the ledger ------------------------------------------------------------------------------- */

/* Renewals are left out. So are the outcomes of tasks, because records repeat them. */
static const struct command_words {
    const char *command, *lease, *kind, *member, *action;
} command_words[] = {
    {"propose", "", "operation", "key", "proposed"},
    {"approve", "", "operation", "key", "approved"},
    {"reject", "", "operation", "key", "rejected"},
    {"start", "", "operation", "key", "started"},
    {"report", "", "operation", "key", "committed"},
    {"refuse", "", "operation", "key", "ended without effect"},
    {"lapse", "", "operation", "key", "ended without a report"},
    {"expire", "", "operation", "key", "expired"},
    {"reissue", "", "operation", "key", "reissued"},
    {"settle", "", "operation", "key", "settled"},
    {"again", "", "operation", "key", "allowed again"},
    {"prune", "", "operation", "key", "pruned"},
    {"lease-acquire", "claim", "task", "task", "claimed"},
    {"lease-release", "claim", "task", "task", "released"},
    {"lease-lapse", "claim", "task", "task", "lost its holder"},
    {"lease-acquire", "lock", "lock", "key", "taken"},
    {"lease-release", "lock", "lock", "key", "released"},
    {"lease-lapse", "lock", "lock", "key", "lost its holder"},
    {"lease-acquire", "agent", "agent", "key", "registered"},
    {"lease-release", "agent", "agent", "key", "retired"},
    {"reserve", "", "reservation", "file", "made"},
    {"unreserve", "", "reservation", "file", "released"},
    {"lease-release", "path", "reservation", "file", "released"},
    {"lease-lapse", "path", "reservation", "file", "expired"},
    {"seal", "", "copy", NULL, "named as the next coordinator"},
    {"generation", "", "copy", NULL, "made the coordinator"},
    {"clear", "", "copy", NULL, "cleared of its doubt about unknown keys"},
};

static const struct command_words *words_of(const strata_command *k)
{
    for (size_t i = 0; i < sizeof command_words / sizeof command_words[0]; i++) {
        const struct command_words *w = &command_words[i];
        if (strcmp(w->command, k->command) == 0 &&
            (w->lease[0] == '\0' || strcmp(w->lease, k->kind) == 0))
            return w;
    }
    return NULL;
}

const char *out_kind_of_command(const strata_command *k)
{
    const struct command_words *w = words_of(k);
    return w != NULL ? w->kind : "";
}

static const char *outcome_words(const char *outcome)
{
    return strcmp(outcome, "committed") == 0 ? "it happened; "
           : strcmp(outcome, "failed") == 0  ? "it did not happen; "
           : strcmp(outcome, "retry") == 0   ? "it may run again; "
                                             : "";
}

json_t *out_entry_of_command(const strata_command *k)
{
    const struct command_words *w = words_of(k);
    if (w == NULL || strcmp(k->verdict, "done") != 0)
        return json_null();
    char id[STRATA_NAME_SIZE_MAX + 64], detail[sizeof(struct out_excerpt) + 32];
    bool numbered = strcmp(w->kind, "task") == 0 && k->key[0] == '#';
    (void)snprintf(id, sizeof id, "%" PRIu64 ":%s:%s", k->position, k->command, k->key);
    (void)snprintf(detail, sizeof detail, "%s%s", outcome_words(k->outcome),
                   out_excerpt(k->evidence).text);

    const struct st_command_details *more = (const struct st_command_details *)k;
    if (more->exit_code != 0)
        (void)snprintf(detail, sizeof detail, "its command failed with exit code %d",
                       more->exit_code);
    return entry_of((struct sentence){
        w->kind, w->member != NULL ? k->key + numbered : k->successor, w->action, detail,
        .member = w->member, .id = id, .agent = k->person[0] != '\0' ? k->person : k->agent,
        .replica = more->machine != NULL ? more->machine : "", .machine = more->machine,
        .time_ms = k->time_ms,
        .passive = out_ends_with(k->command, "lapse") || strcmp(k->command, "expire") == 0});
}

/* An id is REPLICA-EPOCH-NUMBER, and an epoch begins with four digits that count it. */
bool out_event_begins_epoch(const strata_event *e)
{
    bool in_first_epoch = strstr(e->id, "-0001") == strchr(e->id, '-');
    return !in_first_epoch && out_ends_with(e->id, "-1");
}
