/* rules_yaml.c - see rules_yaml.h. */
#include "actions/tasks/rules_yaml.h"

#include "actions/tasks/landing_setting.h"
#include "api/internal/front_rules.h"
#include "base/util/edit_distance.h"
#include "base/util/text_scan.h"
#include "engine/privacy/file_names.h"

#include <ctype.h>
#include <stdlib.h>
#include <strings.h>
#include <yaml.h>

/* A key that needs more edits is probably not a typo. */
#define TYPO_DISTANCE_MAX 2

#define QUOTE_IT "put the value in quotes"

struct rule_key {
    const char *name;
    const char *field; /* in the JSON of a rule */
    size_t offset;     /* of its text in strata_landing_change */
    const char *comment;
    const char *usual_word; /* that people may try instead; may be NULL */
    const char *if_true;    /* the text that `true` stands for; NULL: it is no flag */
    const char *if_false;   /* NULL: `false` is the same as no line */
    bool is_list;
};

/* clang-format off */
#define KEY(key, member) .name = (key), .field = #member, .offset = offsetof(strata_landing_change, member)
static const struct rule_key keys[] = {
    {KEY("land", target), .usual_word = "target", .comment = "The target branch, into which finished tasks are merged."},
    {KEY("from", from), .comment = "The target branch is made from this one, for one pull request per run."},
    {KEY("via", via), .comment = "Opens a pull request for each task."},
    {KEY("auto-merge", auto_merge), .if_true = "yes", .comment = "The forge merges a pull request once its own rules allow that."},
    {KEY("folder", folder), .comment = "Agents, the setup and the check start here."},
    {KEY("setup", setup), .comment = "A shell command that prepares each worktree."},
    {KEY("setup-when", setup_when), .is_list = true, .comment = "The setup runs again only if one of these has changed."},
    {KEY("reuse-trees", reuse_trees), .if_true = "yes", .comment = "Reuse the worktrees of landed tasks, with their dependencies and build caches."},
    {KEY("check", check), .usual_word = "test", .comment = "A shell command that must pass before a task is merged."},
    {KEY("message", message), .comment = "The template for commit messages."},
    {KEY("confine", confine), .usual_word = "sandbox", .if_true = STRATA_BUBBLEWRAP, .if_false = "none", .comment = "Sandbox the agents with bubblewrap."},
    {KEY("confine-with", confine), .comment = "Sandbox the agents with this command."},
    {KEY("confine-read", confine_read), .is_list = true, .comment = "Sandboxed agents may also read these."},
    {KEY("confine-write", confine_write), .is_list = true, .comment = "Sandboxed agents may also write to these."},
    {KEY("confine-env", confine_env), .is_list = true, .comment = "Sandboxed agents also get these environment variables."},
    {KEY("hold-added", hold_added), .if_true = "yes", .comment = "A task that an agent adds during a run waits for approval."},
    {KEY("guard", guard), .is_list = true, .comment = "A task that adds, changes or removes such a file waits for approval."},
    {KEY("guard-existing", guard_existing), .is_list = true, .comment = "A task that changes or removes such a file waits for approval."},
};
/* clang-format on */
#define KEY_COUNT (sizeof keys / sizeof *keys)

/* The log has the values of these rules, so they reach every replica without a file. */
#define SYNCED_RULES                                                                               \
    "method check-timeout check-retries check-jobs open-requests review term timeout attempts "    \
    "at-once once-tool"
#define TRUE_WORDS  "true yes on"
#define FALSE_WORDS "false no off"
#define NULL_WORDS  "null ~"

static const char **text_in(strata_landing_change *rules, const struct rule_key *key)
{
    return (const char **)(void *)((char *)rules + key->offset);
}

/* --- events ----------------------------------------------------------------------------------- */

struct rules_reader {
    struct action_call *call;
    yaml_parser_t parser;
    yaml_event_t event;
    size_t line;
    size_t key_lines[KEY_COUNT]; /* 0: not seen yet */
    const char *mistake;
};

/* Returns false. */
static bool OUT_PRINTF(2) reject(struct rules_reader *r, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    const char *why = st_arena_format(&r->call->memory, format, args);
    va_end(args);
    out_need_memory(why != NULL);

    r->mistake = action_format(r->call, ST_RULES_FILE ", line %zu: %s", r->line, why);
    return false;
}

/* Some of these end a comment in YAML, and others change what a terminal shows. */
static bool check_characters(struct rules_reader *r, struct st_str text)
{
    while (text.n > 0) {
        char spelled[OUT_SPELLED_SIZE];
        size_t size;
        size_t used = out_spell(text.p, text.n, spelled, &size);
        bool is_space = text.p[0] == '\n' || text.p[0] == '\t';
        if (size != used && !is_space)
            return reject(r, "remove the control character %.*s", (int)size, spelled);
        st_take_front(&text, used);
    }
    return true;
}

static bool has_anchor_or_tag(const yaml_event_t *e)
{
    if (e->type == YAML_SCALAR_EVENT)
        return e->data.scalar.anchor != NULL || e->data.scalar.tag != NULL;
    return e->type == YAML_ALIAS_EVENT;
}

static bool advance(struct rules_reader *r)
{
    const yaml_parser_t *p = &r->parser;
    yaml_event_delete(&r->event);
    if (!yaml_parser_parse(&r->parser, &r->event)) {
        out_need_memory(p->error != YAML_MEMORY_ERROR && p->problem != NULL);

        /* A missing colon or quote is noticed only later. */
        bool began_earlier = p->error == YAML_SCANNER_ERROR && p->context != NULL;
        r->line = 1 + (began_earlier ? p->context_mark.line : p->problem_mark.line);
        return reject(
            r, "%s; write `key: value`, indent with spaces, and if it has punctuation, " QUOTE_IT,
            p->problem);
    }

    r->line = 1 + r->event.start_mark.line;
    if (has_anchor_or_tag(&r->event))
        return reject(r, "a leading *, & or ! has a meaning in YAML; " QUOTE_IT);
    return true;
}

/* NULL: it is rejected. */
static const char *read_scalar(struct rules_reader *r)
{
    struct st_str text = {(const char *)r->event.data.scalar.value, r->event.data.scalar.length};
    if (!check_characters(r, text))
        return NULL;

    /* A block after | or > ends with a newline, which is no part of a name. */
    text = st_text_trim(text, "\n");
    return action_format(r->call, "%.*s", (int)text.n, text.p);
}

/* --- keys ------------------------------------------------------------------------------------- */

static bool reject_key(struct rules_reader *r, const char *typed)
{
    char *name = action_format(r->call, "%s", typed + strspn(typed, "-"));
    for (char *c = name; *c != '\0'; c++)
        *c = (char)(*c == '_' ? '-' : tolower((unsigned char)*c));
    if (st_name_is_one_of(st_str_of(name), SYNCED_RULES))
        return reject(r, "`%s` is synced with the workspace; set it with `strata rules --%s`",
                      typed, name);

    const struct rule_key *nearest = NULL;
    unsigned least = TYPO_DISTANCE_MAX + 1;
    const char *all = "";
    for (const struct rule_key *key = keys; key < keys + KEY_COUNT; key++) {
        bool is_meant = key->usual_word != NULL && st_edit_distance(name, key->usual_word) <= 1;
        unsigned distance = is_meant ? 0 : st_edit_distance(name, key->name);
        if (distance < least) {
            nearest = key;
            least = distance;
        }
        all = action_format(r->call, "%s %s", all, key->name);
    }

    if (nearest == NULL)
        return reject(r, "unknown key `%s`; the keys are:%s", say_shown(typed).text, all);
    return reject(r, "unknown key `%s`; did you mean `%s`?", say_shown(typed).text, nearest->name);
}

/* NULL: it is rejected. */
static const struct rule_key *read_key(struct rules_reader *r)
{
    const char *name = r->event.type == YAML_SCALAR_EVENT ? read_scalar(r) : "";
    if (name == NULL)
        return NULL;

    for (const struct rule_key *key = keys; key < keys + KEY_COUNT; key++)
        if (strcmp(name, key->name) == 0)
            return key;

    (void)reject_key(r, name);
    return NULL;
}

static bool note_key(struct rules_reader *r, const struct rule_key *key)
{
    for (size_t i = 0; i < KEY_COUNT; i++)
        if (keys[i].offset == key->offset && r->key_lines[i] != 0)
            return reject(r, "line %zu already sets `%s`; keep one of them", r->key_lines[i],
                          keys[i].name);

    r->key_lines[key - keys] = r->line;
    return true;
}

/* --- values ----------------------------------------------------------------------------------- */

static bool check_value(struct rules_reader *r, const struct rule_key *key, const char *value)
{
    bool is_null = r->event.data.scalar.style == YAML_PLAIN_SCALAR_STYLE &&
                   st_name_is_one_of(st_str_of(value), NULL_WORDS);
    bool removes = strcmp(value, "none") == 0 || strcmp(value, "0") == 0;
    if (value[0] == '\0' || is_null || removes)
        return reject(r, "`%s` has no value; give one, or remove the line", key->name);
    if (key->is_list && strchr(value, '\n') != NULL)
        return reject(r, "`%s` takes a list; begin each line with `- `", key->name);

    strata_landing_change one = {.size = sizeof one};
    *text_in(&one, key) = value;
    const char *fault = landing_fault_of_value(r->call, &one);
    return fault == NULL || reject(r, "%s", fault);
}

/* Appends it to *text, as a line. */
static bool read_item(struct rules_reader *r, const struct rule_key *key, const char **text)
{
    if (r->event.type != YAML_SCALAR_EVENT)
        return reject(r, "`%s` takes no list or mapping here; if this is one text, " QUOTE_IT,
                      key->name);

    const char *value = read_scalar(r);
    if (value == NULL)
        return false;

    if (key->if_true != NULL) {
        bool is_true = st_name_is_one_of(st_str_of(value), TRUE_WORDS);
        *text = is_true ? key->if_true : key->if_false;
        bool is_flag = is_true || st_name_is_one_of(st_str_of(value), FALSE_WORDS);
        return is_flag || reject(r, "`%s` is true or false", key->name);
    }

    *text = *text != NULL ? action_format(r->call, "%s\n%s", *text, value) : value;
    return check_value(r, key, value);
}

static bool read_value(struct rules_reader *r, const struct rule_key *key, const char **text)
{
    if (!advance(r))
        return false;
    if (!key->is_list || r->event.type != YAML_SEQUENCE_START_EVENT)
        return read_item(r, key, text);

    while (advance(r) && r->event.type != YAML_SEQUENCE_END_EVENT)
        if (!read_item(r, key, text))
            return false;
    return r->mistake == NULL;
}

static void read_mapping(struct rules_reader *r, strata_landing_change *out)
{
    while (advance(r) && r->event.type != YAML_MAPPING_END_EVENT) {
        const struct rule_key *key = read_key(r);
        if (key == NULL || !note_key(r, key) || !read_value(r, key, text_in(out, key)))
            return;
    }
}

static void read_stream(struct rules_reader *r, strata_landing_change *out)
{
    while (r->mistake == NULL && advance(r) && r->event.type != YAML_STREAM_END_EVENT) {
        bool is_text = r->event.type == YAML_SCALAR_EVENT && r->event.data.scalar.length > 0;
        if (is_text || r->event.type == YAML_SEQUENCE_START_EVENT)
            (void)reject(r, "write each rule as `key: value`, with a space after the colon");
        else if (r->event.type == YAML_MAPPING_START_EVENT)
            read_mapping(r, out);
    }
}

const char *rules_yaml_read(struct action_call *call, const char *text, strata_landing_change *out)
{
    *out = (strata_landing_change){.size = sizeof *out};
    struct rules_reader r = {.call = call};
    for (struct st_str rest = st_str_of(text); rest.n > 0;) {
        r.line++;
        if (!check_characters(&r, st_take_until(&rest, '\n')))
            return r.mistake;
    }

    out_need_memory(yaml_parser_initialize(&r.parser) != 0);
    yaml_parser_set_input_string(&r.parser, (const unsigned char *)text, strlen(text));
    read_stream(&r, out);
    yaml_event_delete(&r.event);
    yaml_parser_delete(&r.parser);
    return r.mistake;
}

/* --- writing ---------------------------------------------------------------------------------- */

static bool needs_quotes(const char *text)
{
    for (const char *c = text; *c != '\0'; c++)
        if (!isalnum((unsigned char)*c) && strchr(" ._/=&-", *c) == NULL)
            return true;

    bool begins_plainly = isalpha((unsigned char)text[0]) || text[0] == '.' || text[0] == '/';
    bool has_other_type =
        st_name_is_one_of(st_str_of(text), TRUE_WORDS " " FALSE_WORDS " " NULL_WORDS);
    return !begins_plainly || has_other_type || text[strlen(text) - 1] == ' ';
}

/* A string of JSON is also one of YAML. */
static void write_value(struct st_buf *out, const json_t *value)
{
    if (!needs_quotes(json_string_value(value))) {
        st_buf_printf(out, " %s\n", json_string_value(value));
        return;
    }

    char *quoted = json_dumps(value, JSON_ENCODE_ANY);
    out_need_memory(quoted != NULL);
    st_buf_printf(out, " %s\n", quoted);
    free(quoted);
}

static bool is_written_as(const struct rule_key *key, const json_t *value)
{
    if (json_is_boolean(value))
        return json_is_true(value);

    const char *text = json_string_value(key->is_list ? json_array_get(value, 0) : value);
    if (text == NULL)
        return false;
    if (strcmp(text, "none") == 0)
        return key->if_false != NULL;

    bool is_flag = strcmp(key->field, "confine") == 0 && strcmp(text, STRATA_BUBBLEWRAP) == 0;
    return is_flag == (key->if_true != NULL);
}

static void write_rule(struct st_buf *out, const struct rule_key *key, const json_t *value)
{
    st_buf_printf(out, "\n# %s\n%s:", key->comment, key->name);
    if (json_is_string(value) && strcmp(json_string_value(value), "none") == 0)
        st_buf_add_text(out, " false\n");
    else if (key->if_true != NULL)
        st_buf_add_text(out, " true\n");
    else if (key->is_list)
        st_buf_add_char(out, '\n');
    else
        write_value(out, value);

    for (size_t i = 0; i < json_array_size(value); i++) {
        st_buf_add_text(out, "  -");
        write_value(out, json_array_get(value, i));
    }
}

const char *rules_yaml_write(struct action_call *call, const json_t *rule)
{
    ST_AUTO(st_buf_release) struct st_buf out = st_buf_new();
    for (const struct rule_key *key = keys; key < keys + KEY_COUNT; key++) {
        const json_t *value = json_object_get(rule, key->field);
        if (is_written_as(key, value))
            write_rule(&out, key, value);
    }

    out_need_memory(!out.failed);
    if (out.n == 0)
        return NULL;
    return action_format(
        call,
        "# Strata's rules for this project. Each key is an option of `strata rules`.\n"
        "# They apply on a machine only after `strata rules --approve` there.\n%s",
        st_buf_text(&out));
}
