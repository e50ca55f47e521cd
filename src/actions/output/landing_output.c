/* landing_output.c - see landing_output.h. */
#include "actions/output/landing_output.h"

#include "actions/output/escapes_and_times.h"
#include "actions/output/pull_request_output.h"
#include "actions/output/task_output.h"
#include "api/internal/composed_rule.h"
#include "api/internal/front_rules.h"
#include "api/internal/landing_exceptions.h"
#include "api/internal/merge_queue.h"
#include "api/internal/pull_requests.h"
#include "base/os/utf8_snprintf.h"

/* The lines at the end of a running check's output that an overview has, and their bytes at most. */
#define OUTPUT_LINES_SHOWN 10
#define OUTPUT_SIZE_SHOWN  2000

/* --- rules ------------------------------------------------------------------------------------ */

json_t *out_json_landing_rule(const strata_landing_rule *rule)
{
    uint64_t ms = rule->check_timeout_ms;
    return json_pack("{s:b,s:b,s:b,s:o,s:o,s:o,s:o}", "lands", rule->lands, "checks", rule->checks,
                     "known", rule->known, "target", out_json_text_or_null(rule->target), "check",
                     out_json_text_or_null(rule->check), "method",
                     out_json_text_or_null(rule->method), "check_timeout_ms",
                     ms != 0 ? json_integer((json_int_t)ms) : json_null());
}

static json_t *with_text(json_t *object, const char *key, const char *text)
{
    return text[0] != '\0' ? out_json_set(object, key, out_json_text_or_null(text)) : object;
}

static json_t *with_count(json_t *object, const char *key, uint64_t count)
{
    return count != 0 ? out_json_set(object, key, json_integer((json_int_t)count)) : object;
}

static json_t *with_lines(json_t *object, const char *key, const char *text)
{
    if (text[0] == '\0')
        return object;

    json_t *lines = json_array();
    for (struct st_str rest = st_str_of(text); rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        lines = out_json_append(lines, out_json_text(line.p, line.n));
    }
    return out_json_set(object, key, lines);
}

static json_t *with_flag(json_t *object, const char *key, const char *text)
{
    if (text[0] == '\0')
        return object;
    return out_json_set(object, key, json_boolean(strcmp(text, "yes") == 0));
}

json_t *out_json_landing_settings(const strata_landing_settings *settings)
{
    json_t *rule = out_json_landing_rule(&settings->rule);
    rule = with_text(rule, "setup", settings->setup);
    rule = with_text(rule, "folder", settings->folder);
    rule = with_text(rule, "message", settings->message);
    rule = with_count(rule, "check_retries", settings->check_retries);
    rule = with_count(rule, "check_jobs", settings->check_jobs);
    rule = with_text(rule, "from", settings->from);
    rule = with_text(rule, "via", settings->via);
    rule = with_flag(rule, "auto_merge", settings->auto_merge);
    rule = with_flag(rule, "reuse_trees", settings->reuse_trees);
    rule = with_flag(rule, "hold_added", settings->hold_added);
    rule = with_count(rule, "open_requests", settings->open_requests);
    rule = with_lines(rule, "setup_when", settings->setup_when);
    if (settings->confines || settings->confine[0] != '\0')
        rule = out_json_set(rule, "confine", out_json_text_or_null(settings->confine));
    rule = with_lines(rule, "confine_read", settings->confine_read);
    rule = with_lines(rule, "confine_write", settings->confine_write);
    rule = with_lines(rule, "confine_env", settings->confine_env);
    rule = with_lines(rule, "guard", settings->guard);
    rule = with_lines(rule, "guard_existing", settings->guard_existing);
    rule = with_lines(rule, "missing", settings->missing);
    return with_lines(rule, "from_file", settings->from_file);
}

static bool is_true(const json_t *object, const char *key)
{
    return json_is_true(json_object_get(object, key));
}

static const char *local_part(const json_t *rule, const char *key, const char *flag)
{
    const char *text = out_json_get(rule, key);
    return text[0] == '\0' && is_true(rule, flag) ? "(not set on this machine)" : text;
}

/* Returns what comes before the next part. */
static const char *put_lists(FILE *f, const char *before, const json_t *rule)
{
    static const struct {
        const char *key, *name;
    } lists[] = {
        {"setup_when", "rerun setup after a change to"},
        {"confine_read", "may read"},
        {"confine_write", "may write"},
        {"confine_env", "gets the environment variables"},
        {"guard", "guard"},
        {"guard_existing", "guard existing"},
    };

    for (size_t i = 0; i < sizeof lists / sizeof *lists; i++) {
        const json_t *words = json_object_get(rule, lists[i].key);
        if (words == NULL)
            continue;

        say_put(f, "%s%s:", before, lists[i].name);
        for (size_t k = 0; k < json_array_size(words); k++)
            say_put(f, " %s", json_string_value(json_array_get(words, k)));
        before = ", ";
    }
    return before;
}

/* Appends the option of `strata rules` that sets this part. */
static void add_option(struct say_words *options, struct st_str part)
{
    if (st_str_equal(part, ST_STR("target")))
        part = ST_STR("land");

    size_t used = strlen(options->text);
    char *end = options->text + used;
    st_format_whole(end, sizeof options->text - used, "%s--%.*s", used > 0 ? ", " : "", (int)part.n,
                    part.p);
    for (char *c = strchr(end, '_'); c != NULL; c = strchr(c, '_'))
        *c = '-';
}

struct say_words out_landing_options(const char *parts)
{
    struct say_words options = {""};
    for (struct st_str rest = st_str_of(parts); rest.n > 0;)
        add_option(&options, st_take_until(&rest, '\n'));
    return options;
}

static struct say_words options_in(const json_t *parts)
{
    struct say_words options = {""};
    for (size_t i = 0; i < json_array_size(parts); i++)
        add_option(&options, st_str_of(json_string_value(json_array_get(parts, i))));
    return options;
}

static bool has_word(const json_t *words, const char *word)
{
    for (size_t i = 0; i < json_array_size(words); i++)
        if (strcmp(json_string_value(json_array_get(words, i)), word) == 0)
            return true;
    return false;
}

void out_put_landing_sources(FILE *f, json_t *rule)
{
    const json_t *from_file = json_object_get(rule, "from_file");
    if (from_file == NULL)
        return;

    struct say_words others = {""};
    for (void *at = json_object_iter(rule); at != NULL; at = json_object_iter_next(rule, at)) {
        const char *key = json_object_iter_key(at);
        const json_t *value = json_object_iter_value(at);
        bool is_flag = strcmp(key, "auto_merge") == 0 || strcmp(key, "reuse_trees") == 0 ||
                       strcmp(key, "hold_added") == 0;
        bool is_text = json_is_string(value) || json_is_array(value) || is_flag;
        bool is_synced = strcmp(key, "method") == 0;
        bool lists_parts = value == from_file || strcmp(key, "missing") == 0;
        if (is_text && !is_synced && !lists_parts && !has_word(from_file, key))
            add_option(&others, st_str_of(key));
    }

    say_line(f, "  from " ST_RULES_FILE ": %s", options_in(from_file).text);
    if (others.text[0] != '\0')
        say_line(f, "  set with `strata rules`, which overrides the file: %s", others.text);
}

/* "" if the rule lacks it. */
static struct say_words count_part(const json_t *rule, const char *key)
{
    struct say_words words = {""};
    json_int_t count = json_integer_value(json_object_get(rule, key));
    if (count != 0)
        st_format_whole(words.text, sizeof words.text, "%" JSON_INTEGER_FORMAT, count);
    return words;
}

/* "" if the rule lacks it. */
static const char *flag_part(const json_t *rule, const char *key)
{
    if (json_object_get(rule, key) == NULL)
        return "";
    return is_true(rule, key) ? "yes" : "no";
}

void out_put_landing_rule(FILE *f, const char *before, const json_t *rule)
{
    uint64_t ms = (uint64_t)json_integer_value(json_object_get(rule, "check_timeout_ms"));
    struct say_words timeout = say_span(ms);
    struct say_words retries = count_part(rule, "check_retries");
    struct say_words jobs = count_part(rule, "check_jobs");
    struct say_words requests = count_part(rule, "open_requests");
    const struct {
        const char *name, *text;
    } parts[] = {
        {"land", local_part(rule, "target", "lands")},
        {"from", out_json_get(rule, "from")},
        {"via", out_json_get(rule, "via")},
        {"auto-merge", flag_part(rule, "auto_merge")},
        {"open requests", requests.text},
        {"method", out_json_get(rule, "method")},
        {"folder", out_json_get(rule, "folder")},
        {"setup", out_json_get(rule, "setup")},
        {"check", local_part(rule, "check", "checks")},
        {"check timeout", ms != 0 ? timeout.text : ""},
        {"check retries", retries.text},
        {"check jobs", jobs.text},
        {"reuse worktrees", flag_part(rule, "reuse_trees")},
        {"hold added tasks", flag_part(rule, "hold_added")},
        {"message", out_json_get(rule, "message")},
        {"confine", out_json_get(rule, "confine")},
    };

    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        if (parts[i].text[0] == '\0')
            continue;
        say_put(f, "%s%s: %s", before, parts[i].name, parts[i].text);
        before = ", ";
    }

    before = put_lists(f, before, rule);
    const json_t *missing = json_object_get(rule, "missing");
    if (missing != NULL)
        say_put(f, "%s(%s %s not set on this machine)", before, options_in(missing).text,
                json_array_size(missing) == 1 ? "is" : "are");
    (void)fputc('\n', f);
}

/* --- the overview ----------------------------------------------------------------------------- */

static int add_entry(void *queue, const strata_landing *l)
{
    json_t *entry = json_pack(
        "{s:o,s:s,s:o,s:s,s:i,s:o,s:s,s:o,s:n,s:n,s:n}", "seq", out_json_task_name(l->id), "id",
        l->id, "title", out_json_text(l->title, strlen(l->title)), "agent", l->agent, "priority",
        l->priority, "since", out_json_time(l->since_ms), "commit", l->commit, "rule",
        out_json_landing_rule(&l->rule), "step", "step_since_ms", "output");
    return json_array_append_new(queue, entry) == 0 ? 0 : STRATA_NO_MEMORY;
}

static int add_hold(void *holds, const struct st_landing_halt *halt)
{
    static const char *const kinds[] = {
        [ST_HOLD_RED] = "red", [ST_HOLD_CANNOT] = "cannot", [ST_HOLD_EDITS] = "edits"};
    json_t *hold = json_pack("{s:s,s:s,s:s,s:s,s:o,s:I}", "target", halt->target, "kind",
                             kinds[halt->kind], "task", halt->task, "commit", halt->commit, "text",
                             out_json_text(halt->text, strlen(halt->text)), "since_ms",
                             (json_int_t)halt->since_ms);
    return json_array_append_new(holds, hold) == 0 ? 0 : STRATA_NO_MEMORY;
}

static json_t *last_lines(const char *text, size_t size)
{
    size_t start = size;
    for (size_t lines = 0; start > 0 && size - start < OUTPUT_SIZE_SHOWN; start--) {
        bool ends_line = text[start - 1] == '\n' && start < size;
        lines += ends_line;
        if (lines == OUTPUT_LINES_SHOWN)
            break;
    }
    return out_json_text(text + start, size - start);
}

static json_t *find_entry(const json_t *queue, const char *id)
{
    for (size_t i = 0; i < json_array_size(queue); i++)
        if (strcmp(out_json_get(json_array_get(queue, i), "id"), id) == 0)
            return json_array_get(queue, i);
    return NULL;
}

/* The output is an extra, so a failure leaves it out. */
static bool is_behind_a_turn(const char *step)
{
    return strncmp(step, OUT_LANDING_BEHIND, strlen(OUT_LANDING_BEHIND)) == 0;
}

static void add_step(strata *s, json_t *entry, const struct st_lander *lander)
{
    (void)json_object_set_new(entry, "step", out_json_text(lander->step, strlen(lander->step)));
    (void)json_object_set_new(entry, "step_since_ms", json_integer((json_int_t)lander->since_ms));

    /* Before its check has run, a task's output is still that of its agent. */
    if (is_behind_a_turn(lander->step))
        return;

    strata_output output;
    if (strata_output_read(s, STRATA_OUTPUT_TASK, lander->task, &output) == STRATA_OK)
        (void)json_object_set_new(entry, "output", last_lines(output.text, output.size));
}

static bool is_held(const json_t *overview, const char *target)
{
    const json_t *holds = json_object_get(overview, "holds");
    for (size_t i = 0; i < json_array_size(holds); i++)
        if (strcmp(out_json_get(json_array_get(holds, i), "target"), target) == 0)
            return true;
    return false;
}

static int note_guarded(void *tasks, const struct st_landing_guarded *work)
{
    json_t *files = json_string(out_excerpt(work->files).text);
    return json_object_set_new(tasks, work->task, files) == 0 ? 0 : STRATA_NO_MEMORY;
}

int out_landing_guarded(strata *s, json_t **tasks)
{
    *tasks = json_object();
    return st_landing_guarded_each(s, note_guarded, *tasks);
}

static enum landing_obstacle obstacle_of(const json_t *overview, const json_t *entry,
                                         const json_t *guarded,
                                         const struct st_landing_request *request)
{
    const json_t *rule = json_object_get(entry, "rule");
    if (out_json_get(entry, "step")[0] != '\0')
        return LANDING_OBSTACLE_NONE;
    if (json_object_get(guarded, out_json_get(entry, "id")) != NULL)
        return LANDING_OBSTACLE_GUARD;

    bool request_has_ended =
        request->state == ST_PULL_REQUEST_CLOSED || request->state == ST_PULL_REQUEST_UNCONFIRMED;
    if (out_request_rests(request))
        return request_has_ended ? LANDING_OBSTACLE_REQUEST_ENDED : LANDING_OBSTACLE_REQUEST;
    if (!is_true(rule, "known"))
        return LANDING_OBSTACLE_RULE;
    if (is_held(overview, out_json_get(rule, "target")))
        return LANDING_OBSTACLE_PAUSE;
    return is_true(overview, "lander_runs") ? LANDING_OBSTACLE_NONE : LANDING_OBSTACLE_NO_PROCESS;
}

/* What the entry waits for. */
static json_t *progress_of(const json_t *overview, const json_t *entry,
                           enum landing_obstacle obstacle, const struct st_landing_request *request)
{
    switch (obstacle) {
    case LANDING_OBSTACLE_GUARD:
        return json_string("it touches guarded files; see `strata pending`");
    case LANDING_OBSTACLE_REQUEST:
    case LANDING_OBSTACLE_REQUEST_ENDED:
        return out_request_progress(request);
    case LANDING_OBSTACLE_RULE:
        return json_string(
            "a landing setting is not configured on this machine; see `strata rules`");
    case LANDING_OBSTACLE_PAUSE:
        return json_string("the merge queue is paused; see `strata pending`");
    case LANDING_OBSTACLE_NO_PROCESS:
        return json_string("the merge queue is not running; `strata land` starts it");
    case LANDING_OBSTACLE_NONE:
        break;
    }

    const char *step = out_json_get(entry, "step");
    if (step[0] != '\0') {
        uint64_t since_ms = (uint64_t)json_integer_value(json_object_get(entry, "step_since_ms"));
        uint64_t now_ms = out_now_ms();
        return json_sprintf("%s for %s", step,
                            say_span(now_ms > since_ms ? now_ms - since_ms : 0).text);
    }

    if (is_behind_a_turn(out_json_get(out_landing_current(overview), "step")))
        return json_string("behind another task's conflict");
    return json_string("waits for its turn");
}

/* Makes the overview around these entries. `obstacles` gets that of each task, unless it is NULL. */
static int complete_overview(strata *s, json_t *queue, const struct st_lander *lander,
                             json_t *obstacles, json_t **out)
{
    json_auto_t *holds = json_array();
    int code = st_landing_hold_each(s, add_hold, holds);
    if (code != STRATA_OK)
        return code;

    json_t *running = find_entry(queue, lander->task);
    if (running != NULL)
        add_step(s, running, lander);

    json_auto_t *guarded = NULL;
    if (json_array_size(queue) > 0)
        (void)out_landing_guarded(s, &guarded);

    char moving[STRATA_NAME_SIZE_MAX + 1];
    bool has_move = !lander->runs && json_array_size(queue) > 0 && st_composed_find_move(s, moving);

    *out = json_pack("{s:b,s:O,s:O}", "lander_runs", lander->runs, "holds", holds, "queue", queue);
    for (size_t i = 0; *out != NULL && i < json_array_size(queue); i++) {
        json_t *entry = json_array_get(queue, i);
        struct st_landing_request request = {0};
        (void)st_landing_request_get(s, out_json_get(entry, "id"), &request);
        if (request.is_current && request.state != ST_PULL_REQUEST_NONE)
            (void)json_object_set_new(entry, "request", out_json_request(&request));

        enum landing_obstacle obstacle = obstacle_of(*out, entry, guarded, &request);
        bool is_interrupted = has_move && strcmp(moving, out_json_get(entry, "id")) == 0;
        json_t *progress =
            is_interrupted ? json_string("may have landed only in part; `strata land` completes it")
                           : progress_of(*out, entry, obstacle, &request);
        (void)json_object_set_new(entry, "progress", progress);
        if (obstacles != NULL)
            (void)json_object_set_new(obstacles, out_json_get(entry, "id"), json_integer(obstacle));
    }
    return *out != NULL ? STRATA_OK : STRATA_NO_MEMORY;
}

int out_landing_overview(strata *s, json_t **out)
{
    json_auto_t *queue = json_array();
    struct st_lander lander = {0};
    *out = NULL;

    int code = strata_landing_each(s, add_entry, queue);
    if (code == STRATA_OK)
        code = st_lander_get(s, &lander);
    return code == STRATA_OK ? complete_overview(s, queue, &lander, NULL, out) : code;
}

static int add_first_entry(void *queue, const strata_landing *l)
{
    int code = add_entry(queue, l);
    return code == 0 ? 1 : code;
}

/* The task may have left the queue meanwhile. */
static int add_entry_of(strata *s, json_t *queue, const char *id)
{
    if (id == NULL || id[0] == '\0' || find_entry(queue, id) != NULL)
        return STRATA_OK;

    strata_landing l;
    int code = strata_landing_get(s, id, &l);
    if (code == STRATA_CONFLICT || code == STRATA_NOT_FOUND)
        return STRATA_OK;
    return code == STRATA_OK ? add_entry(queue, &l) : code;
}

static int add_few_entries(strata *s, json_t *queue, const char *running, const char *id)
{
    int code = strata_landing_each(s, add_first_entry, queue);
    if (code == STRATA_OK)
        code = add_entry_of(s, queue, running);
    return code == STRATA_OK ? add_entry_of(s, queue, id) : code;
}

int out_landing_glance(strata *s, const char *id, json_t **out)
{
    json_auto_t *queue = json_array();
    struct st_lander lander = {0};
    uint64_t count = 0;
    *out = NULL;

    int code = strata_landing_count(s, &count);
    if (code == STRATA_OK)
        code = st_lander_get(s, &lander);
    if (code == STRATA_OK && count > 0)
        code = add_few_entries(s, queue, lander.task, id);
    if (code == STRATA_OK)
        code = complete_overview(s, queue, &lander, NULL, out);
    if (code != STRATA_OK)
        return code;

    *out = out_json_set(*out, "count", json_integer((json_int_t)count));
    return *out != NULL ? STRATA_OK : STRATA_NO_MEMORY;
}

int out_landing_obstacle(strata *s, const char *id, enum landing_obstacle *obstacle,
                         json_t **progress)
{
    json_auto_t *queue = json_array();
    json_auto_t *obstacles = json_object();
    json_auto_t *overview = NULL;
    struct st_lander lander = {0};

    int code = st_lander_get(s, &lander);
    if (code == STRATA_OK)
        code = add_entry_of(s, queue, lander.task);
    if (code == STRATA_OK)
        code = add_entry_of(s, queue, id);
    if (code == STRATA_OK)
        code = complete_overview(s, queue, &lander, obstacles, &overview);

    json_t *text = json_object_get(find_entry(queue, id), "progress");
    *progress = text != NULL ? json_incref(text) : json_string("it has just left the merge queue");
    *obstacle = (enum landing_obstacle)json_integer_value(json_object_get(obstacles, id));
    return code;
}

const json_t *out_landing_entry(const json_t *overview, const char *id)
{
    return find_entry(json_object_get(overview, "queue"), id);
}

const json_t *out_landing_current(const json_t *overview)
{
    const json_t *queue = json_object_get(overview, "queue");
    for (size_t i = 0; i < json_array_size(queue); i++)
        if (out_json_get(json_array_get(queue, i), "step")[0] != '\0')
            return json_array_get(queue, i);
    return json_array_get(queue, 0);
}

struct say_words out_landing_summary(const json_t *overview)
{
    struct say_words words = {""};
    const json_t *current = out_landing_current(overview);
    if (current == NULL)
        return words;

    const json_t *counted = json_object_get(overview, "count");
    size_t count = counted != NULL ? (size_t)json_integer_value(counted)
                                   : json_array_size(json_object_get(overview, "queue"));
    st_format_whole(words.text, sizeof words.text, "%.100s to land (%.100s: %.200s)",
                    say_count(count, "task waits", "tasks wait").text, out_json_get(current, "id"),
                    say_shown(out_json_get(current, "progress")).text);
    return words;
}

void out_put_landing_output(FILE *f, const json_t *entry)
{
    for (struct st_str rest = st_str_of(out_json_get(entry, "output")); rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        say_line(f, "    | %.*s", (int)line.n, line.p);
    }
}

void out_put_landing_overview(FILE *f, const json_t *overview)
{
    const json_t *queue = json_object_get(overview, "queue");
    for (size_t i = 0; i < json_array_size(queue); i++) {
        const json_t *entry = json_array_get(queue, i);
        const char *title = out_json_get(entry, "title");
        say_line(f, "%s  P%d  %s  (%s)", out_json_get(entry, "id"),
                 (int)json_integer_value(json_object_get(entry, "priority")),
                 say_cut(title, strlen(title), SAY_VALUE_SHOWN).text,
                 out_json_get(entry, "progress"));
        out_put_landing_output(f, entry);
    }
}
