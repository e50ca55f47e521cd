/* case_building.c - what each kind uses to add a case, and to give it evidence and answers. */
#include "actions/output/task_output.h"
#include "actions/pending/cases_internal.h"

#include "actions/output/escapes_and_times.h"
#include "actions/output/evidence.h"
#include "api/internal/front_links.h"
#include "base/util/alloc.h"

#include <inttypes.h>
#include <stdlib.h>

const char *const case_kind_names[CASE_KINDS] = {
    "conflict",   "overlap",  "doubt",   "approval", "failed",    "review",      "silent",
    "removal",    "budget",   "cost",    "command",  "storage",   "coordinator", "cluster",
    "cycle",      "question", "stopped", "key",      "recurring", "landing",     "unlanded",
    "quarantine", "bypass",   "guarded", "request",  "file",      "dependency",  "deletion",
    "late",       "stranded", "replica"};

bool case_is_wanted(const struct case_search *all, enum case_kind kind)
{
    return all->query->kinds == 0 || (all->query->kinds & 1u << kind) != 0;
}

json_t *case_id_json(enum case_kind kind, const char *subject, uint64_t number)
{
    return json_sprintf("%s:%s:%" PRIx64, case_kind_names[kind], subject, number);
}

/* Takes the title. A subject behind a link appears in it with the path that the user knows. */
static json_t *with_seen_path(strata *s, const char *subject, json_t *title)
{
    const char *text = json_string_value(title);
    bool is_linked = text != NULL && strncmp(subject, ST_LINKED, strlen(ST_LINKED)) == 0;
    const char *at = is_linked ? strstr(text, subject) : NULL;
    if (at == NULL)
        return title;

    json_t *seen = out_json_line("%.*s%s", (int)(at - text), text, st_path_as_seen(s, at).text);
    json_decref(title);
    return seen;
}

int case_add(struct case_search *all, enum case_kind kind, const char *id, const char *subject,
             uint64_t since_ms, json_t *title, json_t *evidence)
{
    title = with_seen_path(all->s, subject, title);
    json_auto_t *own_evidence = evidence;
    json_auto_t *json =
        json_pack("{s:o,s:s,s:s,s:o,s:o}", "id",
                  id != NULL ? json_string(id) : case_id_json(kind, subject, since_ms), "kind",
                  case_kind_names[kind], "subject", subject, "title", title, "since",
                  out_json_time(since_ms));
    if (json == NULL || evidence == NULL ||
        !st_grow(&all->list, &all->cap, all->count + 1, sizeof *all->list))
        return STRATA_NO_MEMORY;
    all->list[all->count++] = (struct found_case){kind,
                                                  json_incref(json),
                                                  out_json_get(json, "subject"),
                                                  since_ms,
                                                  .evidence = json_incref(own_evidence),
                                                  .aliases = json_array()};
    return STRATA_OK;
}

struct found_case *case_last(struct case_search *all)
{
    return &all->list[all->count - 1];
}

void case_alias(struct found_case *c, const char *subject, uint64_t number)
{
    c->aliases = out_json_append(c->aliases, case_id_json(c->kind, subject, number));
}

void case_can_wait(struct found_case *c)
{
    case_set(c, c->json, "can_wait", json_true());
}

void case_release(struct found_case *c)
{
    json_decref(c->json);
    json_decref(c->evidence);
    json_decref(c->answers);
    json_decref(c->aliases);
    json_decref(c->blocked);
}

bool case_id_split(const char *id, enum case_kind *kind, char subject[STRATA_NAME_SIZE_MAX + 1],
                   uint64_t *since_ms)
{
    const char *first = strchr(id, ':');
    const char *last = strrchr(id, ':');
    if (first == NULL || first == last || last - first - 1 > STRATA_NAME_SIZE_MAX)
        return false;

    char *end;
    (void)snprintf(subject, STRATA_NAME_SIZE_MAX + 1, "%.*s", (int)(last - first - 1), first + 1);
    *since_ms = strtoull(last + 1, &end, 16);

    struct st_str name = {id, (size_t)(first - id)};
    for (*kind = 0; *kind < CASE_KINDS; ++*kind)
        if (st_str_equal(name, st_str_of(case_kind_names[*kind])))
            return *end == '\0';
    return false;
}

void case_set(struct found_case *c, json_t *object, const char *key, json_t *value)
{
    c->failed |= json_object_set_new(object, key, value) != 0;
}

void case_show(struct found_case *c, const char *label, const char *text)
{
    if (text[0] != '\0')
        c->failed |=
            json_array_append_new(json_object_get(c->evidence, "shown"),
                                  json_pack("{s:s,s:s}", "label", label, "text", text)) != 0;
}

int case_show_output(strata *s, struct found_case *c, int kind)
{
    int code = out_add_output(s, kind, c->subject, c->evidence);
    case_show(c, "output", out_json_get(c->evidence, "output"));
    return code;
}

int case_read_task(strata *s, struct found_case *c, strata_task_details *out)
{
    *out = (strata_task_details){.size = sizeof *out};
    int code = strata_task_describe(s, c->subject, 0, out);
    if (code == STRATA_OK)
        case_set(c, c->evidence, "task", out_json_task_details(out));
    return code;
}

void case_say_meanwhile(struct found_case *c, const char *text)
{
    case_set(c, c->json, "meanwhile", json_string(text));
}

static int note_event(void *arg, const strata_event *e)
{
    *(json_t **)arg = out_json_event(e);
    return 1;
}

int case_last_write(strata *s, const char *entity, const char *attribute, json_t **event)
{
    int code = strata_history(s, entity, attribute, 1, note_event, (void *)event);
    return code == STRATA_NOT_FOUND ? STRATA_OK : code;
}

/* --- blocked tasks ---------------------------------------------------------------------------- */

static int note_task(void *titles, const char *id, const char *title)
{
    if (json_object_get(titles, id) != NULL)
        return STRATA_OK;

    json_t *text = title != NULL ? json_string(out_excerpt(title).text) : json_null();
    return json_object_set_new(titles, id, text) == 0 ? STRATA_OK : STRATA_NO_MEMORY;
}

int case_note_title(void *titles, const strata_task *t)
{
    return note_task(titles, t->id, t->title);
}

int case_blocks_dependents(strata *s, struct found_case *c, const char *id)
{
    return strata_task_dependents(s, id, CASE_BLOCKED_NAMED, note_task, c->blocked);
}

int case_blocks_task(strata *s, struct found_case *c, const char *id)
{
    strata_task t;
    int code = id[0] != '\0' ? strata_task_get(s, id, &t) : STRATA_NOT_FOUND;
    if (code != STRATA_OK)
        return code == STRATA_NOT_FOUND ? STRATA_OK : code;
    if (t.finished && strata_task_stage(&t) != STRATA_STAGE_FAILED)
        return STRATA_OK;

    code = case_note_title(c->blocked, &t);
    return code == STRATA_OK ? case_blocks_dependents(s, c, id) : code;
}

/* --- answers ---------------------------------------------------------------------------------- */

json_t *case_command_json(const json_t *argv)
{
    ST_AUTO(st_buf_release) struct st_buf text = {.alloc = st_alloc_libc()};
    st_buf_add_text(&text, "strata");
    for (size_t i = 0; i < json_array_size(argv); i++) {
        st_buf_add_char(&text, ' ');
        out_add_shell_word(&text, json_string_value(json_array_get(argv, i)));
    }
    return text.failed ? NULL : json_stringn(text.p, text.n);
}

static json_t *with_words(json_t *argv, const char *const *words)
{
    for (; *words != NULL; words++)
        argv = out_json_append(argv, json_string(*words));
    return argv;
}

/* `resolve` takes the exact id in place of the subject, and checks it by itself. */
static json_t *call_json(const struct found_case *c, const struct case_call *call, bool guarded,
                         size_t *last_option)
{
    bool by_id = strcmp(call->command[0], "resolve") == 0;
    const char *id = out_json_get(c->json, "id");
    const char *subject = by_id ? out_json_get(c->evidence, "exact_id") : c->subject;
    if (call->subject != NULL)
        subject = call->subject;

    json_t *argv = with_words(json_array(), call->command);
    if (subject[0] != '-' && subject[0] != '\0')
        argv = out_json_append(argv, json_string(subject));
    for (size_t i = 0; i < json_array_size(call->operands); i++)
        argv = out_json_append(argv, json_incref(json_array_get(call->operands, i)));
    argv = with_words(argv, call->options);
    *last_option = json_array_size(argv) - 1;
    if (guarded && !by_id && !call->unguarded)
        argv = with_words(argv, (const char *[]){"--case", id, NULL});
    if (subject[0] == '-')
        argv = with_words(argv, (const char *[]){"--", subject, NULL});
    return json_pack("{s:o,s:o}", "command", case_command_json(argv), "argv", argv);
}

static json_t *input_json(const struct case_answer *a, const json_t *argv, size_t index)
{
    if (a->input == NULL)
        return json_null();
    return json_pack("{s:I,s:s,s:O,s:b}", "index", (json_int_t)index, "label", a->input,
                     "placeholder", json_array_get(argv, index), "reads_files", a->reads_files);
}

void case_offer(struct found_case *c, const struct case_answer *answers)
{
    for (const struct case_answer *a = answers; a->name != NULL; a++) {
        size_t index;
        json_t *o = call_json(c, &a->call, true, &index);
        case_set(c, o, "name", json_string(a->name));
        case_set(c, o, "label", json_string(a->label));
        case_set(c, o, "terminal", json_boolean(a->terminal));
        case_set(c, o, "input", input_json(a, json_object_get(o, "argv"), index));
        case_set(c, o, "undo",
                 a->undo.command[0] != NULL ? call_json(c, &a->undo, false, &index) : json_null());
        c->failed |= json_array_append_new(c->answers, o) != 0;
    }
}
