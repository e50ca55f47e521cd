/* refused_push.c - the advice of the case that a remote refuses the lander's push. */
#include "actions/output/escapes_and_times.h"
#include "actions/output/print_lines.h"
#include "actions/output/run_branch_rules.h"
#include "actions/pending/cases_internal.h"
#include "base/util/text_scan.h"

#define CHECK_RIGHT "check that you have permission to push. No work is lost"

/* The rule that names the target. */
struct scope_search {
    const char *target;
    struct st_buf command; /* "strata rules", with the option for that scope */
    bool is_found, has_requests;
};

static int note_scope(void *arg, const char *channel, const char *task,
                      const strata_landing_settings *own)
{
    struct scope_search *search = arg;
    if (search->is_found || strcmp(own->rule.target, search->target) != 0)
        return STRATA_OK;

    search->is_found = true;
    search->has_requests = own->via[0] != '\0' && strcmp(own->via, "none") != 0;
    if (task[0] != '\0' || channel[0] != '\0') {
        st_buf_add_text(&search->command, task[0] != '\0' ? " --task " : " --channel ");
        out_add_shell_word(&search->command, task[0] != '\0' ? task : channel);
    }
    return STRATA_OK;
}

static void add_both_ways(struct st_buf *text, const struct scope_search *search)
{
    const char *target = search->target;
    int remote_size = (int)strcspn(target, "/");
    bool is_named_night = strcmp(target + remote_size, "/night") == 0;
    char night[STRATA_NAME_SIZE_MAX + 16];
    (void)snprintf(night, sizeof night, "%.*s/%s", remote_size, target,
                   is_named_night ? "strata-night" : "night");

    st_buf_add_text(text,
                    "if the branch is protected, choose one pull request for each run, with `");
    st_buf_add_str(text, st_buf_str(&search->command));
    st_buf_add_text(text, " --land ");
    out_add_shell_word(text, night);
    st_buf_add_text(text, " --from ");
    out_add_shell_word(text, target);

    st_buf_add_text(text, "`, or one for each task, with `");
    st_buf_add_str(text, st_buf_str(&search->command));
    st_buf_add_text(text, " --via github`. Otherwise " CHECK_RIGHT);
}

json_t *refused_push_advice(strata *s, const char *target)
{
    json_auto_t *nights = NULL;
    if (out_night_rules(s, &nights) == STRATA_OK && json_object_get(nights, target) != NULL)
        return json_string("the branch that collects the run's work must not be protected; "
                           "otherwise " CHECK_RIGHT);

    struct scope_search search = {.target = target, .command = st_buf_new()};
    st_buf_add_text(&search.command, "strata rules");
    (void)strata_landing_settings_each(s, note_scope, &search);

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    if (search.has_requests)
        st_buf_add_text(&text,
                        "the branches of tasks must not be protected; otherwise " CHECK_RIGHT);
    else
        add_both_ways(&text, &search);

    out_need_memory(!text.failed && !search.command.failed);
    st_buf_release(&search.command);
    return out_json_text(text.p, text.n);
}
