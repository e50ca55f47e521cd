/* recurring_output.c - see recurring_output.h. */
#include "actions/output/recurring_output.h"

#include "actions/output/print_lines.h"
#include "base/os/job_note.h"
#include "base/os/zone_files.h"
#include "base/util/alloc.h"
#include "engine/causal/occurrence.h"

#include <inttypes.h>

/* A briefing has to fit into an agent's context; `show` of that occurrence has all of it. Bytes. */
#define LAST_RESULT_SHOWN 2000

/* --- JSON ------------------------------------------------------------------------------------- */

json_t *out_json_next_times(const strata_recurrence *r)
{
    json_t *times = json_array();
    for (size_t i = 0; i < STRATA_NEXT_TIMES && r->next_ms[i] != 0; i++)
        times = out_json_append(times, out_json_time(r->next_ms[i]));
    return times;
}

static json_t *occurrence_json(const char *id, const char *state)
{
    if (id[0] == '\0')
        return json_null();
    return json_pack("{s:o,s:s}", "seq", out_json_task_name(id), "state", state);
}

json_t *out_json_recurrence(const strata_task *t, bool whole)
{
    const strata_recurrence *r = strata_task_recurrence(t);
    if (r == NULL)
        return json_null();

    json_t *previous = occurrence_json(r->previous, r->previous_state);
    if (whole && r->previous[0] != '\0')
        previous = out_json_set(previous, "result",
                                out_json_text(r->previous_result, strlen(r->previous_result)));

    return json_pack("{s:o,s:o,s:o,s:o,s:o,s:I,s:o}", "rule", out_json_task_name(r->rule), "time",
                     out_json_time(r->time_ms), "previous", previous, "last",
                     occurrence_json(r->last, r->last_state), "next", out_json_next_times(r),
                     "skips", (json_int_t)r->skips, "fault",
                     out_json_text(r->fault, strlen(r->fault)));
}

/* --- times for people ------------------------------------------------------------------------- */

struct clock_words {
    char text[ST_ZONE_TIME_SIZE];
};

static struct clock_words clock_words(const struct st_zone_file *file, uint64_t ms)
{
    struct clock_words out;
    st_zone_time_text(&file->zone, (int64_t)(ms / 1000), out.text);
    return out;
}

/* Returns the zone's name. Without its data, the times are in UTC. */
static const char *load_zone(const strata_task *rule, struct st_zone_file *file)
{
    (void)st_zone_load(file, strata_task_value(rule, "tz"));
    return file->name[0] != '\0' ? file->name : "UTC";
}

OUT_PRINTF(2) static void extend(struct out_sentence *out, const char *format, ...)
{
    size_t used = strlen(out->text);
    va_list args;
    va_start(args, format);
    (void)vsnprintf(out->text + used, sizeof out->text - used, format, args);
    va_end(args);
}

struct out_sentence out_next_times(const strata_task *rule)
{
    struct out_sentence out = {""};
    const strata_recurrence *r = strata_task_recurrence(rule);
    if (r == NULL || r->next_ms[0] == 0)
        return out;

    ST_AUTO(st_zone_file_release) struct st_zone_file file = {.bytes = NULL};
    const char *zone = load_zone(rule, &file);
    for (size_t i = 0; i < STRATA_NEXT_TIMES && r->next_ms[i] != 0; i++)
        extend(&out, "%s%s", i > 0 ? ", " : "", clock_words(&file, r->next_ms[i]).text);
    extend(&out, " (%s)", zone);
    return out;
}

struct out_sentence out_rule_summary(const strata_task *rule)
{
    struct out_sentence out = {""};
    const strata_recurrence *r = strata_task_recurrence(rule);
    if (r == NULL || !r->is_rule)
        return out;

    ST_AUTO(st_zone_file_release) struct st_zone_file file = {.bytes = NULL};
    const char *zone = load_zone(rule, &file);
    extend(&out, "every %s", out_excerpt(strata_task_value(rule, "every")).text);
    if (r->fault[0] != '\0') {
        extend(&out, "; %s", out_excerpt(r->fault).text);
        return out;
    }

    extend(&out, " in %s", zone);
    if (r->last[0] != '\0')
        extend(&out, "; last %s, %s", clock_words(&file, r->time_ms).text,
               out_excerpt(r->last_state).text);
    if (r->skips > 0)
        extend(&out, "; %" PRIu64 " skipped", r->skips);
    if (r->next_ms[0] != 0)
        extend(&out, "; next %s", clock_words(&file, r->next_ms[0]).text);
    return out;
}

struct out_sentence out_skips(const char *value, size_t size)
{
    struct out_sentence out = {""};
    struct st_skips skips;
    if (!st_skips_decode((struct st_str){value, size}, &skips))
        return out;

    if (skips.count > 1)
        extend(&out, "%s%" PRIu64 " times, %.19sZ to ",
               skips.count >= ST_SKIPS_COUNTED_MAX ? "at least " : "", skips.count,
               say_stamp((uint64_t)skips.first_s * 1000).text);
    extend(&out, "%.19sZ: %s", say_stamp((uint64_t)skips.last_s * 1000).text,
           say_cut(skips.reason.p, skips.reason.n, SAY_VALUE_SHOWN).text);
    return out;
}

/* --- briefings -------------------------------------------------------------------------------- */

static void put_rule(FILE *f, const strata_task *t, const strata_recurrence *r)
{
    if (r->next_ms[0] != 0)
        say_line(f, "next       %s", out_next_times(t).text);
    if (r->last[0] != '\0')
        say_line(f, "last       %s, %s", r->last, out_excerpt(r->last_state).text);
    if (r->skips > 0)
        say_line(f, "skipped    %" PRIu64 " in a row: %s", r->skips,
                 out_excerpt(r->skip_reason).text);
    out_put_field(f, "fault", r->fault, strlen(r->fault));
}

/* A task may be tried again, so only `once` keeps its effect from happening twice. */
static void put_occurrence(FILE *f, const strata_task *t, const strata_recurrence *r,
                           const struct st_job_note *job)
{
    say_line(f, "recurs     rule %s, for %.19sZ", out_excerpt(r->rule).text,
             say_stamp(r->time_ms).text);
    if (t->finished || t->group || (job != NULL && job->reviews))
        return;

    ST_AUTO(st_buf_release) struct st_buf key = {.alloc = st_alloc_libc()};
    out_add_shell_word(&key, t->key);
    if (key.failed)
        return;

    const char *purpose = "effect     to mail, post or pay only once for this occurrence";
    if (job == NULL || job->commands == ST_JOB_ANY_COMMAND)
        say_line(f, "%s: strata once --key %.*s -- COMMAND", purpose, (int)key.n, key.p);
    else
        say_line(f, "%s: the tool `once_begin` with the key %.*s", purpose, (int)key.n, key.p);
}

void out_put_recurrence(FILE *f, const strata_task *t, const struct st_job_note *job)
{
    const strata_recurrence *r = strata_task_recurrence(t);
    if (r == NULL)
        return;

    if (r->is_rule)
        put_rule(f, t, r);
    else
        put_occurrence(f, t, r, job);
    if (r->previous[0] == '\0')
        return;

    (void)fprintf(f, "last run   %s, %s", r->previous, r->previous_state);
    if (r->previous_result[0] != '\0') {
        (void)fputs(": \"", f);
        out_put_text(f, r->previous_result, strlen(r->previous_result), LAST_RESULT_SHOWN);
        (void)fputc('"', f);
    }
    (void)fputc('\n', f);
}
