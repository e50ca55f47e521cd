/* kind_privacy.c - the pending items that ask whether files may leave this machine: see privacy_questions.h. */
#include "actions/output/escapes_and_times.h"
#include "actions/pending/cases_internal.h"
#include "api/internal/privacy_questions.h"
#include "base/os/file_io.h"
#include "base/util/text_scan.h"

/* An item names this many of its files, and counts all. */
#define FILES_NAMED 100

/* Gathers the evidence of each question, under its subject. */
static void collect(void *items, const struct st_privacy_question *question)
{
    json_t *item = json_object_get(items, question->subject);
    if (item == NULL) {
        item = json_pack("{s:o,s:s,s:i,s:[],s:b,s:I}", "path",
                         out_json_text(question->operand, strlen(question->operand)), "reason", "",
                         "count", 0, "files", "held", false, "since_ms",
                         (json_int_t)question->since_ms);
        if (json_object_set_new_nocheck(items, question->subject, item) != 0)
            return;
        if (question->is_rule_gone)
            (void)json_object_set_new(item, "rule_gone", json_true());
    }
    if (!question->is_rule_gone)
        (void)json_object_del(item, "rule_gone");

    json_t *count = json_object_get(item, "count"), *files = json_object_get(item, "files");
    (void)json_integer_set(count, json_integer_value(count) + 1);
    if (question->is_held)
        (void)json_object_set_new(item, "held", json_true());
    if (json_array_size(files) < FILES_NAMED)
        (void)json_array_append_new(files, out_json_text(question->path, strlen(question->path)));
}

#define AFTER_GONE_RULE                                                                            \
    "` is gone, but its files stay on hold until you answer; go on sharing them?"

/* The title is the subject between two texts. */
static int add_items(struct case_search *all, json_t *items, const char *problem,
                     const char *before, const char *after)
{
    const char *subject;
    json_t *evidence;
    json_object_foreach(items, subject, evidence)
    {
        uint64_t since_ms = (uint64_t)json_integer_value(json_object_get(evidence, "since_ms"));
        (void)json_object_del(evidence, "since_ms");
        (void)json_object_set_new(evidence, "problem", json_string(problem));
        const char *end = json_object_get(evidence, "rule_gone") != NULL ? AFTER_GONE_RULE : after;
        int code = case_add(all, CASE_FILE, NULL, subject, since_ms,
                            out_json_line("%s%s%s", before, subject, end), json_incref(evidence));
        if (code != STRATA_OK)
            return code;
    }
    return STRATA_OK;
}

int privacy_cases_find(struct case_search *all)
{
    json_auto_t *rules = json_object(), *owners = json_object();
    st_ignored_shared_each(all->s, collect, rules);
    st_new_owner_each(all->s, collect, owners);
    int code = add_items(all, rules, "ignored", "the ignore rule `",
                         "` matches files that are shared; keep them on this machine?");
    if (code != STRATA_OK)
        return code;
    return add_items(all, owners, "owner", "a project of ",
                     " has memory; share the memory of this owner's projects?");
}

static void show_all_files(strata *s, struct found_case *c)
{
    const json_t *files = json_object_get(c->evidence, "files");
    if (json_array_size(files) == 1)
        case_show(c, "file", json_string_value(json_array_get(files, 0)));
    case_show_files(s, c);
}

int ignored_case_describe(strata *s, struct found_case *c)
{
    const char *rule = out_json_get(c->evidence, "path");
    ST_AUTO(st_buf_release) struct st_buf negation = st_buf_new();
    st_buf_printf(&negation, "!%s", rule);
    c->failed |= negation.failed;
    show_all_files(s, c);

    struct case_call except = {{"untrack"}, .subject = rule, .unguarded = true};
    struct case_call share = {{"track"}, .subject = st_buf_text(&negation), .unguarded = true};
    case_offer(c,
               (struct case_answer[]){{"untrack", "Except them; other machines keep what they have",
                                       except, .terminal = true},
                                      {"share", "Go on sharing them", share, .terminal = true},
                                      {0}});
    bool is_held = json_is_true(json_object_get(c->evidence, "held"));
    case_say_meanwhile(
        c, is_held ? "They stay as they are, and their changes are neither sent nor received."
                   : "They keep syncing, because the rule is older than this question.");
    return STRATA_OK;
}

int owner_case_describe(strata *s, struct found_case *c)
{
    const char *owner = out_json_get(c->evidence, "path");
    struct st_pathname home = st_path_in("", "%s", owner + 1);
    for (int names = 0; names < 3; names++) /* linked/memory/OWNER */
        (void)st_path_cut_name(home.text);
    struct st_pathname projects = st_path_in(home.text, "projects/");
    show_all_files(s, c);

    struct case_call except = {{"untrack"}, .subject = owner, .unguarded = true};
    struct case_call share = {{"track"}, .subject = owner, .unguarded = true};
    struct case_call share_all = {{"track"}, .subject = projects.text, .unguarded = true};
    case_offer(c, (struct case_answer[]){
                      {"untrack", "Keep this owner's projects local", except, .terminal = true},
                      {"share", "Share them, also later ones", share, .terminal = true},
                      {"share-all", "Share the projects of all owners; do not ask again", share_all,
                       .terminal = true},
                      {0}});
    case_say_meanwhile(c, "The memory stays on this machine, and Claude Code uses it as usual.");
    return STRATA_OK;
}
