/* evidence.c - see evidence.h. */
#include "actions/output/evidence.h"

#include "actions/output/escapes_and_times.h"
#include "actions/output/once_advice.h"
#include "base/os/utf8_snprintf.h"
#include "base/pure/base64.h"
#include "base/util/alloc.h"

#include <stdlib.h>

json_t *out_json_base64(const void *bytes, size_t n)
{
    ST_AUTO(st_buf_release) struct st_buf text = {.alloc = st_alloc_libc()};
    st_buf_add_base64(&text, (struct st_str){bytes, n});
    return text.failed ? NULL : json_stringn(n > 0 ? text.p : "", text.n);
}

bool out_once_result(const strata_operation *o, struct st_once_result *out)
{
    return o->state == STRATA_OP_COMMITTED &&
           st_once_result_parse((struct st_str){o->result, o->result_size}, out);
}

/* The ledger has no mark for a reported result that was cut. So each one that fills the limit counts. */
bool out_result_is_cut(const strata_operation *o)
{
    struct st_once_result ran;
    if (out_once_result(o, &ran))
        return ran.cut != 0;
    return o->state == STRATA_OP_COMMITTED && o->result_size >= STRATA_RESULT_SIZE_MAX;
}

json_t *out_json_command(const strata_command *k)
{
    return json_pack(
        "{s:I,s:o,s:s,s:s,s:s,s:s,s:s,s:I,s:s,s:s,s:s,s:s,s:I,s:b,s:b,s:b,s:I,s:s,s:s}", "position",
        (json_int_t)k->position, "time", out_json_time(k->time_ms), "agent", k->agent, "command",
        k->command, "key", k->key, "kind", k->kind, "class", k->op_class, "token",
        (json_int_t)k->token, "outcome", k->outcome, "person", k->person, "evidence", k->evidence,
        "successor", k->successor, "generation", (json_int_t)k->generation, "forced",
        (int)k->forced, "by_check", k->by_check, "alternative", k->alternative, "result_bytes",
        (json_int_t)k->result_size, "tree", k->tree, "verdict", k->verdict);
}

json_t *out_json_operation(const strata_operation *o)
{
    json_t *j =
        json_pack("{s:s,s:s,s:s,s:I,s:i,s:i,s:s,s:b,s:b,s:b,s:o,s:o,s:o,s:s,s:s}", "key", o->key,
                  "state", strata_op_state_name(o->state), "class", once_classes[o->op_class & 3],
                  "token", (json_int_t)o->token, "attempts", (int)o->attempts, "runs", (int)o->runs,
                  "holder", o->holder, "needs_approval", o->needs_approval, "approved", o->approved,
                  "alive", (int)o->alive, "proposed_at", out_json_time(o->proposed_ms),
                  "started_at", out_json_time(o->started_ms), "ended_at",
                  out_json_time(o->ended_ms), "evidence", o->evidence, "person", o->person);

    struct st_once_result ran;
    j = out_json_set(j, "exit_status",
                     out_once_result(o, &ran) ? json_integer(ran.exit) : json_null());
    if (out_result_is_cut(o))
        j = out_json_set(j, "result_cut", json_true());

    /* If the result is not UTF-8, the text is lossy, and Base64 has the bytes. */
    json_t *text =
        o->state == STRATA_OP_COMMITTED ? json_stringn(o->result, o->result_size) : json_null();
    j = out_json_set(j, "result_base64",
                     text == NULL ? out_json_base64(o->result, o->result_size) : json_null());
    return out_json_set(j, "result",
                        text != NULL ? text : out_json_text(o->result, o->result_size));
}

json_t *out_json_repaired(struct st_str bytes)
{
    ST_AUTO(st_buf_release) struct st_buf text = {.alloc = st_alloc_libc()};
    while (bytes.n > 0) {
        size_t size =
            bytes.p[0] != '\0' ? out_utf8_size((const unsigned char *)bytes.p, bytes.n) : 0;
        struct st_str character = st_take_front(&bytes, size > 0 ? size : 1);
        st_buf_add_str(&text, size > 0 ? character : ST_STR("\xef\xbf\xbd"));
    }
    return text.failed ? NULL : json_stringn(st_buf_text(&text), text.n);
}

json_t *out_with_job(json_t *object, struct st_job_evidence job)
{
    if (job.name[0] != '\0')
        object = out_json_set(object, "job", out_json_repaired(st_str_of(job.name)));
    if (job.pushed_ms != 0)
        object = out_json_set(object, "job_pushed_at", out_json_time(job.pushed_ms));
    return object;
}

struct say_words out_job_words(const json_t *object)
{
    struct say_words words;
    const char *job = out_json_get(object, "job");
    uint64_t pushed_ms = out_json_get_ms(object, "job_pushed_at");
    if (pushed_ms != 0)
        st_format_whole(words.text, sizeof words.text, "%s, which last pushed %s", job,
                        say_age(pushed_ms).text);
    else
        st_format_whole(words.text, sizeof words.text, "%s", job);
    return words;
}

/* Takes the members. */
static int add_members(json_t *object, json_t *members)
{
    return json_object_update_new(object, members) == 0 ? STRATA_OK : STRATA_NO_MEMORY;
}

int out_add_description(strata *s, json_t *operation)
{
    const strata_op_description *d;
    const char *key = json_string_value(json_object_get(operation, "key"));
    int code = key != NULL ? strata_op_describe(s, key, &d) : STRATA_NO_MEMORY;
    if (code != STRATA_OK)
        return code;

    json_t *members =
        json_pack("{s:o,s:s,s:s,s:s}", "command", out_json_repaired(st_str_of(d->command)),
                  "directory", d->directory, "task", d->task, "asked_by", d->agent);
    return add_members(operation, out_with_job(members, st_operation_job(s, key)));
}

int out_add_output(strata *s, int kind, const char *name, json_t *object)
{
    strata_output o;
    int code = strata_output_read(s, kind, name, &o);
    if (code != STRATA_OK)
        return code;
    return add_members(object, json_pack("{s:o,s:b}", "output",
                                         out_json_repaired((struct st_str){o.text, o.size}),
                                         "output_cut", o.total > o.size));
}
