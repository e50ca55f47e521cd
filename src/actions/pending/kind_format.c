/* kind_format.c - the pending item that names the machines and jobs for which the format number waits. */
#include "actions/output/print_lines.h"
#include "actions/pending/cases_internal.h"
#include "api/internal/workspace_format.h"
#include "base/os/env.h"
#include "base/util/text_scan.h"

#include <sys/param.h>

/* Each run of a job may have a name of its own, so there can be thousands. */
#define TITLE_NAMES_MAX 4
#define LISTED_MAX      20

static json_t *title_of(const struct st_format_status *status)
{
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    size_t named = MIN(status->laggard_count, TITLE_NAMES_MAX);
    for (size_t i = 0; i < named; i++) {
        const struct st_laggard *one = &status->laggards[i];
        const char *separator = i > 0 ? ", " : "";
        const char *kind = one->is_job ? "the job " : "";
        st_buf_printf(&names, "%s%s%s", separator, kind, one->name);
    }
    if (named < status->laggard_count)
        st_buf_printf(&names, " and %zu more", status->laggard_count - named);
    if (names.failed)
        return NULL;
    return out_json_line("the upgrade to %s waits for %s", status->first_release, names.p);
}

static json_t *laggard_json(const struct st_laggard *one)
{
    return json_pack("{s:s,s:s?,s:b,s:b,s:o}", "name", one->name, "version",
                     one->version[0] != '\0' ? one->version : NULL, "job", one->is_job,
                     "old_process", one->has_old_process, "seen", out_json_time(one->seen_ms));
}

int format_case_find(struct case_search *all)
{
    struct st_format_status status;
    int code = st_format_status_get(all->s, &status);
    if (code != STRATA_OK || status.laggard_count == 0)
        return code;

    json_t *behind = json_array();
    for (size_t i = 0; i < MIN(status.laggard_count, LISTED_MAX); i++)
        json_array_append_new(behind, laggard_json(&status.laggards[i]));

    uint64_t since_ms = status.waiting_since_ms;
    if (since_ms == 0)
        since_ms = st_clock_ms(ST_CLOCK_WALL);
    return case_add(
        all, CASE_REPLICA, "replica:" CASE_FORMAT_SUBJECT ":0", CASE_FORMAT_SUBJECT, since_ms,
        title_of(&status),
        json_pack("{s:o,s:b}", "behind", behind, "can_raise", status.can_be_raised_here));
}

static void show_laggard(struct found_case *c, const json_t *one)
{
    const char *name = out_json_get(one, "name");
    const char *version = out_json_get(one, "version");
    uint64_t now_ms = st_clock_ms(ST_CLOCK_WALL);
    uint64_t seen_ms = MIN(out_json_get_ms(one, "seen"), now_ms);

    json_auto_t *line = NULL;
    if (json_is_true(json_object_get(one, "old_process")))
        line = out_json_line("%s still runs a command that was started before its upgrade", name);
    else if (version[0] != '\0')
        line = out_json_line("%s ran %s when it was last seen, %s ago", name, version,
                             say_span(now_ms - seen_ms).text);
    else
        line = out_json_line("%s has not reported the new version", name);

    bool is_job = json_is_true(json_object_get(one, "job"));
    const char *label = is_job ? "job" : "machine";
    const char *text = line != NULL ? json_string_value(line) : name;
    case_show(c, label, text);
}

void format_case_describe(struct found_case *c)
{
    const json_t *behind = json_object_get(c->evidence, "behind");
    for (size_t i = 0; i < json_array_size(behind); i++)
        show_laggard(c, json_array_get(behind, i));

    case_show(c, "advice",
              "upgrade Strata on each machine, and sync there; in CI, change the pinned version");
    static const struct case_answer answers[] = {
        {"raise", "Raise the format number now; those that are behind stop until their upgrade",
         .call = {{"format", "raise"}, .subject = ""}},
        {0}};
    if (json_is_true(json_object_get(c->evidence, "can_raise")))
        case_offer(c, answers);
    else
        case_show(c, "to go ahead", "run `strata format raise` on the coordinator");
    case_say_meanwhile(c, "Work goes on under the earlier rules. A machine or job no longer counts "
                          "30 days after it was last seen.");
}
