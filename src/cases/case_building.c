/* case_building.c - see cases_internal.h. */
#include "cases/cases_internal.h"

#include "output/text.h"
#include "store/system/alloc.h"

#include <inttypes.h>
#include <stdlib.h>

const char *const out_case_kinds[OUT_CASE_KINDS] = {
    "conflict",    "overlap", "doubt",    "approval",  "failed",  "review",
    "silent",      "removal", "budget",   "cost",      "command", "storage",
    "coordinator", "cluster", "cycle",    "question",  "stopped", "key",
    "recurring",   "landing", "unlanded", "quarantine"};

bool out_cases_want(const struct out_cases *all, enum out_case_kind kind)
{
    return all->query->kinds == 0 || (all->query->kinds & 1u << kind) != 0;
}

int out_cases_add(struct out_cases *all, enum out_case_kind kind, const char *id,
                  const char *subject, uint64_t since_ms, json_t *title, json_t *evidence)
{
    json_auto_t *own_evidence = evidence;
    json_auto_t *json = json_pack(
        "{s:o,s:s,s:s,s:o,s:o}", "id",
        id != NULL ? json_string(id)
                   : json_sprintf("%s:%s:%" PRIx64, out_case_kinds[kind], subject, since_ms),
        "kind", out_case_kinds[kind], "subject", subject, "title", title, "since",
        out_json_time(since_ms));
    if (json == NULL || evidence == NULL ||
        !st_grow(&all->list, &all->cap, all->count + 1, sizeof *all->list))
        return STRATA_NO_MEMORY;
    if (out_cases_want(all, kind) &&
        (all->query->id == NULL || strcmp(all->query->id, out_json_get(json, "id")) == 0))
        all->list[all->count++] =
            (struct out_case){kind, json_incref(json), out_json_get(json, "subject"), since_ms,
                              .evidence = json_incref(own_evidence)};
    return STRATA_OK;
}

void out_cases_release(struct out_cases *all)
{
    for (size_t i = 0; i < all->count; i++) {
        json_decref(all->list[i].json);
        json_decref(all->list[i].evidence);
        json_decref(all->list[i].answers);
        json_decref(all->list[i].held_up);
    }
    free(all->list);
}

bool out_case_id_split(const char *id, enum out_case_kind *kind,
                       char subject[STRATA_NAME_SIZE_MAX + 1], uint64_t *since_ms)
{
    const char *first = strchr(id, ':'), *last = strrchr(id, ':');
    char *end;
    if (first == NULL || first == last || last - first - 1 > STRATA_NAME_SIZE_MAX)
        return false;
    (void)snprintf(subject, STRATA_NAME_SIZE_MAX + 1, "%.*s", (int)(last - first - 1), first + 1);
    *since_ms = strtoull(last + 1, &end, 16);
    for (*kind = 0; *kind < OUT_CASE_KINDS; ++*kind)
        if (st_str_equal((struct st_str){id, (size_t)(first - id)},
                         st_str_of(out_case_kinds[*kind])))
            return *end == '\0';
    return false;
}

void out_case_set(struct out_case *c, json_t *object, const char *key, json_t *value)
{
    c->failed |= json_object_set_new(object, key, value) != 0;
}

void out_case_show(struct out_case *c, const char *label, const char *text)
{
    if (text[0] != '\0')
        c->failed |=
            json_array_append_new(json_object_get(c->evidence, "shown"),
                                  json_pack("{s:s,s:s}", "label", label, "text", text)) != 0;
}

/* --- answers ---------------------------------------------------------------------------------- */

json_t *out_json_command(const json_t *argv)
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
static json_t *call_json(const struct out_case *c, const struct out_call *call, bool guarded,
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
    argv = with_words(argv, call->options);
    *last_option = json_array_size(argv) - 1;
    if (guarded && !by_id && !call->unguarded)
        argv = with_words(argv, (const char *[]){"--case", id, NULL});
    if (subject[0] == '-')
        argv = with_words(argv, (const char *[]){"--", subject, NULL});
    return json_pack("{s:o,s:o}", "command", out_json_command(argv), "argv", argv);
}

static json_t *input_json(const struct out_answer *a, const json_t *argv, size_t index)
{
    if (a->input == NULL)
        return json_null();
    return json_pack("{s:I,s:s,s:O,s:b}", "index", (json_int_t)index, "label", a->input,
                     "placeholder", json_array_get(argv, index), "reads_files", a->reads_files);
}

void out_case_offer(struct out_case *c, const struct out_answer *answers)
{
    for (const struct out_answer *a = answers; a->name != NULL; a++) {
        size_t index;
        json_t *o = call_json(c, &a->call, true, &index);
        out_case_set(c, o, "name", json_string(a->name));
        out_case_set(c, o, "label", json_string(a->label));
        out_case_set(c, o, "terminal", json_boolean(a->terminal));
        out_case_set(c, o, "input", input_json(a, json_object_get(o, "argv"), index));
        out_case_set(c, o, "undo",
                     a->undo.command[0] != NULL ? call_json(c, &a->undo, false, &index)
                                                : json_null());
        c->failed |= json_array_append_new(c->answers, o) != 0;
    }
}
