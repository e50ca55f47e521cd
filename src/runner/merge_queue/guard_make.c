/*
 * guard_make.c - writes down what decides a target of Make; see guard_entries.h.
 *
 * That is each rule that may be the target's, with its recipe and the conditions around it, and each line that
 * changes how all recipes run, or that may bring rules from elsewhere. A variable that begins a command counts too.
 * Other variables list sources and options, and are not part of the entry; nor are the recipes of prerequisites.
 * See the GNU Make manual, sections 3.8, 5.1 and 7.2.
 */
#include "runner/merge_queue/guard_entries.h"

#include "base/util/text_scan.h"
#include "runner/merge_queue/guard_patterns.h"

#include <ctype.h>

/* Far more than any Makefile has. The conditions are repeated for each guarded line, so they need a bound. */
#define DEPTH_MAX           32
#define CONDITIONS_SIZE_MAX 2048
/* A command may begin with a variable that begins with another, and each of those costs a pass. */
#define PASSES_MAX 8

struct make_reader {
    struct st_str name;
    struct st_buf *out;
    /* The variables that begin a command of the entry, with a space behind each. */
    struct st_buf *commands;
    struct st_buf conditions; /* the lines of the open conditionals */
    size_t starts[DEPTH_MAX]; /* of each one in that text */
    size_t depth, define_depth;
    bool is_in_rule;  /* any: a line with a tab is part of a recipe */
    bool is_in_entry; /* that rule may be the guarded one */
    /* A statement in a deeper conditional may be skipped, and so does not end the entry. */
    size_t entry_depth;
    /* The name is in some variable, so a target such as $(TASKS) may stand for it. */
    bool is_in_variable;
    bool keeps_define;
};

/* --- lines and words -------------------------------------------------------------------------- */

/* An odd number of backslashes continues the line, also in a comment. */
static bool take_line(struct st_str *text, struct st_buf *line)
{
    st_buf_reset(line);
    struct st_str part;
    if (!st_line_next(text, &part))
        return false;

    do {
        size_t count = 0;
        while (count < part.n && part.p[part.n - 1 - count] == '\\')
            count++;
        st_buf_add(line, part.p, part.n - count % 2);
        if (count % 2 == 0)
            break;
        st_buf_add_char(line, ' ');
    } while (st_line_next(text, &part));
    return true;
}

/* The place of the first of these characters that is neither escaped nor in a reference. line.n: none. */
static size_t find_outside(struct st_str line, const char *characters)
{
    size_t depth = 0;
    for (size_t i = 0; i < line.n; i++) {
        char c = line.p[i];
        bool opens = (c == '(' || c == '{') && (depth > 0 || (i > 0 && line.p[i - 1] == '$'));
        if (opens)
            depth++;
        else if (depth > 0)
            depth -= c == ')' || c == '}';
        else if (c == '\\')
            i++;
        else if (strchr(characters, c) != NULL)
            return i;
    }
    return line.n;
}

static struct st_str take_word(struct st_str *line)
{
    *line = st_line_trim(*line);
    return st_take_front(line, find_outside(*line, " \t"));
}

static bool has_word(struct st_str line, const char *const *words)
{
    while (line.n > 0)
        if (st_text_is_one_of(take_word(&line), words))
            return true;
    return false;
}

/* Make's directives are in small letters: IFDEF is an ordinary name. */
static bool is_directive(struct st_str word, const char *const *directives)
{
    for (; *directives != NULL; directives++)
        if (st_str_equal(word, st_str_of(*directives)))
            return true;
    return false;
}

/* The recipe of a small C project lists its sources. One more is no change of the check. */
static bool is_source(struct st_str word)
{
    struct st_str path = word;
    if (st_take_text(&path, "$(") && st_text_find(st_take_until(&path, ')'), " ") != NULL)
        return false;
    for (size_t i = 0; i < path.n; i++)
        if (!isalnum((unsigned char)path.p[i]) && strchr("_./+-", path.p[i]) == NULL)
            return false;

    bool is_option = st_text_starts(word, "-") || st_text_starts(word, "+");
    return !is_option && (guard_name_matches(ST_STR("*.[cho]"), path) ||
                          guard_name_matches(ST_STR("*.cc"), path) ||
                          guard_name_matches(ST_STR("*.[ch]pp"), path));
}

static void keep(struct make_reader *r, struct st_str line)
{
    st_buf_add_str(r->out, st_buf_str(&r->conditions));
    if (st_text_starts(line, "\t"))
        st_buf_add_char(r->out, '\t');

    for (bool is_first = true; line.n > 0; is_first = false) {
        struct st_str word = take_word(&line);
        if (word.n > 0 && (is_first || !is_source(word)))
            st_buf_printf(r->out, "%.*s ", (int)word.n, word.p);
    }
    st_buf_add_char(r->out, '\n');
}

static bool names_command(const struct make_reader *r, struct st_str names)
{
    while (names.n > 0) {
        struct st_str name = take_word(&names);
        if (st_text_lists(st_buf_str(r->commands), ' ', name))
            return true;
    }
    return false;
}

static bool starts_reference(struct st_str text)
{
    return st_text_starts(text, "$(") || st_text_starts(text, "${");
}

/* In `$(Q)$(RUN)` or `$(if $(V),$(A),$(call B))`, any variable may come to begin the command, so all count. */
static void note_program(struct make_reader *r, struct st_str word)
{
    if (!starts_reference(word))
        return;

    for (size_t at = 0; at < word.n; at++) {
        struct st_str rest = {word.p + at, word.n - at};
        if (!starts_reference(rest))
            continue;

        (void)st_take_front(&rest, 2);
        bool is_call = st_take_text(&rest, "call ");
        rest = st_line_trim(rest);
        struct st_str name = {rest.p, 0};
        while (name.n < rest.n && strchr(" \t,:)}$", rest.p[name.n]) == NULL)
            name.n++;

        bool has_arguments = name.n < rest.n && (rest.p[name.n] == ' ' || rest.p[name.n] == '\t');
        bool is_function = !is_call && has_arguments;
        if (name.n > 0 && !is_function && !names_command(r, name))
            st_buf_printf(r->commands, "%.*s ", (int)name.n, name.p);
    }
}

/* Whether the shell, or a wrapper, takes a later word for the program. */
static bool precedes_program(struct st_str word)
{
    static const char *const words[] = {"!",       "{",    "if",    "then",  "elif", "else",
                                        "while",   "do",   "env",   "exec",  "time", "nice",
                                        "timeout", "sudo", "xargs", "nohup", NULL};
    bool is_option = word.n > 0 && (word.p[0] == '-' || isdigit((unsigned char)word.p[0]));
    return is_option || find_outside(word, "=") < word.n || st_text_is_one_of(word, words);
}

/* A line may have several commands, as in `cd tests && A=1 $(RUN)`. */
static void note_command(struct make_reader *r, struct st_str line)
{
    line = st_text_trim(line, "\t @+-:=");
    while (line.n > 0) {
        struct st_str command = st_take_front(&line, find_outside(line, ";&|(`"));
        line = st_text_trim(line, ";&|(`");

        struct st_str word = take_word(&command);
        while (precedes_program(word))
            word = take_word(&command);
        note_program(r, st_text_trim(word, "\"'"));
    }
}

/* --- statements ------------------------------------------------------------------------------- */

static bool read_conditional(struct make_reader *r, struct st_str word, struct st_str line)
{
    bool opens = st_text_starts(word, "if");
    if (opens ? r->depth == DEPTH_MAX : r->depth == 0)
        return false;

    /* If the entry's branch ends, the next branch may be skipped. The recipe then goes on behind it. */
    if (opens)
        r->starts[r->depth++] = r->conditions.n;
    else if (r->entry_depth >= r->depth)
        r->entry_depth = r->depth - 1;

    if (st_str_equal(word, ST_STR("endif")))
        st_buf_truncate(&r->conditions, r->starts[--r->depth]);
    else
        st_buf_printf(&r->conditions, "%.*s\n", (int)line.n, line.p);
    return r->conditions.n <= CONDITIONS_SIZE_MAX;
}

static bool decides_all_recipes(struct st_str names)
{
    static const char *const words[] = {
        "SHELL",   ".SHELLFLAGS", "MAKEFLAGS", "GNUMAKEFLAGS",   "MFLAGS",
        ".IGNORE", ".ONESHELL",   ".DEFAULT",  ".EXTRA_PREREQS", NULL};
    return has_word(names, words);
}

/* Whether a target with references or a % could come to be the name. */
static bool may_become_name(const struct make_reader *r, struct st_str target)
{
    ST_AUTO(st_buf_release) struct st_buf glob = st_buf_new();
    while (target.n > 0) {
        st_buf_add_str(&glob, st_take_front(&target, find_outside(target, "$%")));
        if (target.n == 0)
            break;

        st_buf_add_char(&glob, '*');
        bool is_long = starts_reference(target);
        bool is_short = !is_long && target.n > 1 && target.p[0] == '$';
        size_t size = is_short ? 2 : 1;
        for (size_t depth = 0; is_long && size < target.n && (size == 1 || depth > 0); size++) {
            depth += strchr("({", target.p[size]) != NULL;
            depth -= strchr(")}", target.p[size]) != NULL;
        }
        (void)st_take_front(&target, size);
    }
    return glob.failed || guard_name_matches(st_buf_str(&glob), r->name);
}

/* Without this mark, a file with the target's name would keep its recipe from running. */
static void read_phony(struct make_reader *r, struct st_str names)
{
    while (names.n > 0)
        if (guard_name_matches(r->name, take_word(&names)))
            keep(r, ST_STR(".PHONY"));
}

static void read_rule(struct make_reader *r, struct st_str targets, struct st_str line)
{
    bool is_guarded = decides_all_recipes(targets);
    while (targets.n > 0) {
        struct st_str target = st_text_trim(take_word(&targets), "&");
        while (st_take_text(&target, "./"))
            continue;

        bool is_computed = st_text_find(target, "$") != NULL;
        if (target.n == 0 || !(guard_name_matches(r->name, target) || may_become_name(r, target)))
            continue;

        /* Most Makefiles have a rule such as $(PROGRAM), whose recipe ordinary work changes. A new one counts. */
        if (is_computed && !r->is_in_variable)
            keep(r, target);
        else
            is_guarded = true;
    }

    r->is_in_rule = true;
    if (is_guarded && !r->is_in_entry)
        r->entry_depth = r->depth;
    r->is_in_entry |= is_guarded;
    if (is_guarded)
        keep(r, line);
}

/* False: it is no statement of GNU Make, as with the conditionals of other dialects. */
static bool read_statement(struct make_reader *r, struct st_str code, struct st_str line)
{
    static const char *const inclusions[] = {"include", "-include", "sinclude", "load", NULL};
    static const char *const definition[] = {"define", NULL};
    static const char *const others[] = {"define",   "export", "unexport", "override",
                                         "undefine", "vpath",  NULL};
    r->is_in_rule = false;
    if (r->depth <= r->entry_depth)
        r->is_in_entry = false;

    struct st_str rest = code;
    struct st_str left = st_take_front(&rest, find_outside(code, ":="));
    bool is_assignment = st_text_starts(st_text_trim(rest, ":"), "=");
    struct st_str words = left;
    struct st_str first = take_word(&words);
    bool includes = is_directive(first, inclusions);
    struct st_str names = st_text_trim(left, "+?! \t");
    bool is_decisive = decides_all_recipes(names) || names_command(r, names);
    if (is_assignment && is_decisive)
        note_command(r, rest);

    if (has_word(left, definition) && (is_assignment || rest.n == 0)) {
        r->define_depth = 1;
        r->keeps_define = is_decisive;
    }

    /* A line that is only a reference may expand to rules. So may any line with $(eval). */
    bool is_computed = st_text_find(left, "$") != NULL && (is_assignment || rest.n == 0);
    bool only_prints = st_text_starts(code, "$(info ") || st_text_starts(code, "$(warning ");
    bool evaluates = st_text_find(code, "$(eval") != NULL || st_text_find(code, "${eval") != NULL;
    if (includes || evaluates || (is_computed && !only_prints) || (is_assignment && is_decisive))
        keep(r, line);
    if (!includes && !is_assignment && rest.n > 0)
        read_rule(r, left, line);
    if (st_str_equal(names, ST_STR(".PHONY")))
        read_phony(r, st_text_trim(rest, ":"));
    return rest.n > 0 || includes || is_computed || is_directive(first, others);
}

/* A definition may have rules, which count once something evaluates it. */
static void read_definition(struct make_reader *r, struct st_str line, bool text_evaluates)
{
    struct st_str rest = line;
    struct st_str word = take_word(&rest);
    bool may_be_directive = !st_text_starts(line, "\t");
    if (may_be_directive && st_str_equal(word, ST_STR("define")))
        r->define_depth++;
    if (may_be_directive && st_str_equal(word, ST_STR("endef")))
        r->define_depth--;
    if (r->keeps_define || text_evaluates)
        keep(r, line);
    if (r->keeps_define)
        note_command(r, line);
}

/* --- the file --------------------------------------------------------------------------------- */

static bool is_in_some_variable(struct st_str name, struct st_str text)
{
    ST_AUTO(st_buf_release) struct st_buf line = st_buf_new();
    while (take_line(&text, &line)) {
        struct st_str value = st_buf_str(&line);
        if (st_text_starts(value, "\t"))
            continue;

        (void)st_take_until(&value, '=');
        while (value.n > 0)
            if (guard_name_matches(name, take_word(&value)))
                return true;
    }
    return line.failed;
}

static bool read_lines(struct make_reader *r, struct st_str text)
{
    static const char *const conditionals[] = {"ifdef", "ifndef", "ifeq", "ifneq",
                                               "else",  "endif",  NULL};
    bool evaluates = st_text_find(text, "$(eval") != NULL || st_text_find(text, "${eval") != NULL;
    ST_AUTO(st_buf_release) struct st_buf whole = st_buf_new();
    while (take_line(&text, &whole)) {
        struct st_str line = st_buf_str(&whole);
        struct st_str code = st_line_trim((struct st_str){line.p, find_outside(line, "#")});
        struct st_str rest = code;
        struct st_str word = take_word(&rest);
        bool is_recipe = st_text_starts(line, "\t") && (r->is_in_rule || r->is_in_entry);

        if (r->define_depth > 0) {
            read_definition(r, line, evaluates);
        } else if (is_recipe) {
            if (!r->is_in_entry || code.n == 0)
                continue;
            keep(r, line);
            note_command(r, line);
        } else if (is_directive(word, conditionals)) {
            if (!read_conditional(r, word, code))
                return false;
        } else if (code.n > 0 && !read_statement(r, code, line)) {
            return false;
        }
    }
    return !whole.failed && !r->conditions.failed && r->depth == 0 && r->define_depth == 0;
}

bool guard_read_make(struct st_str name, struct st_str text, struct st_buf *out)
{
    if (text.n == 0)
        return true;
    if (st_text_find(text, ".RECIPEPREFIX") != NULL)
        return false;

    ST_AUTO(st_buf_release) struct st_buf commands = st_buf_new();
    bool is_in_variable = is_in_some_variable(name, text);
    for (size_t pass = 0; pass < PASSES_MAX; pass++) {
        size_t known_size = commands.n;
        struct make_reader r = {.name = name,
                                .out = out,
                                .commands = &commands,
                                .conditions = st_buf_new(),
                                .is_in_variable = is_in_variable};
        st_buf_reset(out);
        bool is_certain = read_lines(&r, text) && !commands.failed;
        st_buf_release(&r.conditions);
        if (!is_certain || commands.n == known_size)
            return is_certain;
    }
    return false;
}
