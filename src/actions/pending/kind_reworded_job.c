/* kind_reworded_job.c - the pending item of a job whose text differs between Gateways; see ST_JOB_PREFIX. */
#include "actions/output/print_lines.h"
#include "actions/pending/cases_internal.h"
#include "api/internal/replica_states.h"
#include "base/util/text_scan.h"

#include <sys/param.h>

struct job_search {
    struct case_search *all;
    struct st_str gateways; /* the replicas whose facts count */
    json_t *firsts; /* by subject: the job's first fact, or null once it has an answer or an item */
};

static int add_item(struct case_search *all, const char *subject, const json_t *first,
                    const strata_item *other)
{
    struct st_str name = st_str_of(other->value);
    (void)st_take_until(&name, ' ');
    const char *machine = out_json_get(first, "machine");
    json_t *title = out_json_line(
        "OpenClaw's job \"%.*s\" has different texts on %s and %s, so both run; is it one job?",
        (int)name.n, name.p, machine, other->replica);
    return case_add(all, CASE_REPLICA, NULL, subject,
                    MAX(out_json_get_u64(first, "ms"), other->time_ms), title,
                    json_pack("{s:o}", "job", out_json_text(name.p, name.n)));
}

/* The facts come in the order of their names, so a job's answer comes before its texts. */
static int compare_fact(void *arg, const strata_attribute *fact)
{
    struct job_search *search = arg;
    struct st_str replica = st_str_of(fact->attribute);
    if (fact->shown == NULL || !st_take_text(&replica, ST_JOB_PREFIX))
        return STRATA_OK;

    struct st_str job = st_take_until(&replica, '.');
    struct say_words subject;
    (void)snprintf(subject.text, sizeof subject.text, ST_JOB_PREFIX "%.*s", (int)job.n, job.p);
    if (replica.n == 0)
        (void)json_object_set_new(search->firsts, subject.text, json_null());

    const json_t *first = json_object_get(search->firsts, subject.text);
    bool is_known_text = out_json_has(first, "wording", fact->shown->value);
    if (json_is_null(first) || is_known_text || !st_text_lists(search->gateways, '\0', replica))
        return STRATA_OK;

    if (first == NULL) {
        json_t *kept = json_pack("{s:s,s:s,s:I}", "wording", fact->shown->value, "machine",
                                 fact->shown->replica, "ms", (json_int_t)fact->shown->time_ms);
        (void)json_object_set_new(search->firsts, subject.text, kept);
        return STRATA_OK;
    }

    int code = add_item(search->all, subject.text, first, fact->shown);
    (void)json_object_set_new(search->firsts, subject.text, json_null());
    return code;
}

int reworded_job_cases_find(struct case_search *all)
{
    ST_AUTO(st_buf_release) struct st_buf gateways = st_buf_new();
    st_replicas_taking_turns(all->s, &gateways);

    json_auto_t *firsts = json_object();
    struct job_search search = {all, st_buf_str(&gateways), firsts};
    strata_fact_query query = {.size = sizeof query, .entity = ST_REPLICAS_ENTITY};
    return gateways.n > 0 ? strata_fact_each(all->s, &query, compare_fact, &search) : STRATA_OK;
}

void reworded_job_case_describe(struct found_case *c)
{
    struct case_call same = {{"fact", "set"},
                             {ST_REPLICAS_ENTITY, c->subject, ST_JOB_IS_SAME},
                             .subject = "",
                             .unguarded = true};
    struct case_call different = same;
    different.options[2] = "different";
    case_offer(c, (struct case_answer[]){
                      {"same", "It is one job; run it once, with either text", .call = same},
                      {"different", "They are different jobs; run both", .call = different},
                      {0}});
    case_say_meanwhile(c,
                       "Both run. If you give them one text, this item ends with their next turn.");
}
