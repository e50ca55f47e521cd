/* guard_patterns.c - see guard_patterns.h. */
#include "runner/merge_queue/guard_patterns.h"

#include "api/internal/front_rules.h"
#include "base/util/text_scan.h"

#include <fnmatch.h>

/* Of one name in a path, with the NUL. File systems allow 255 bytes. */
#define NAME_SIZE 1024
/* One bit stands for each name of a pattern, and one for its end. */
#define NAMES_MAX 62
/* What separates the commands of a shell line. */
#define COMMAND_ENDS "&|;()\n"

static char small(char c)
{
    return c >= 'A' && c <= 'Z' ? (char)(c - 'A' + 'a') : c;
}

const char *guard_fold(struct st_buf *out, struct st_str text)
{
    for (size_t i = 0; i < text.n; i++)
        st_buf_add_char(out, small(text.p[i]));
    return st_buf_text(out);
}

/* --- matching --------------------------------------------------------------------------------- */

/* What is too long to compare counts as a match. So a limit lets nothing pass. */
bool guard_name_matches(struct st_str pattern, struct st_str name)
{
    if (pattern.n >= NAME_SIZE || name.n >= NAME_SIZE)
        return true;

    char small_pattern[NAME_SIZE], small_name[NAME_SIZE];
    for (size_t i = 0; i < pattern.n; i++)
        small_pattern[i] = small(pattern.p[i]);
    for (size_t i = 0; i < name.n; i++)
        small_name[i] = small(name.p[i]);
    small_pattern[pattern.n] = small_name[name.n] = '\0';
    return fnmatch(small_pattern, small_name, 0) == 0;
}

struct pattern {
    struct st_str names[NAMES_MAX];
    size_t count;
};

/* Any further names are left out, which only widens the pattern. */
static void split(struct st_str text, struct pattern *p)
{
    p->count = 0;
    bool is_from_top = text.n > 1 && memchr(text.p, '/', text.n - 1) != NULL;
    if (!is_from_top)
        p->names[p->count++] = ST_STR("**");

    while (text.n > 0 && p->count < NAMES_MAX) {
        struct st_str name = st_take_until(&text, '/');
        if (name.n > 0 && !st_str_equal(name, ST_STR(".")))
            p->names[p->count++] = name;
    }
}

static bool is_any_depth(const struct pattern *p, size_t index)
{
    return st_str_equal(p->names[index], ST_STR("**"));
}

/* Bit i of `places` says that the path so far fits the first i names. ** may stand for no name. */
static uint64_t with_skips(const struct pattern *p, uint64_t places)
{
    for (size_t i = 0; i < p->count; i++)
        if ((places >> i & 1) != 0 && is_any_depth(p, i))
            places |= 2ull << i;
    return places;
}

static uint64_t after_name(const struct pattern *p, uint64_t places, struct st_str name)
{
    uint64_t next = 0;
    for (size_t i = 0; i < p->count; i++) {
        if ((places >> i & 1) == 0)
            continue;

        if (is_any_depth(p, i))
            next |= 1ull << i;
        else if (guard_name_matches(p->names[i], name))
            next |= 2ull << i;
    }
    return with_skips(p, next);
}

static bool pattern_matches(const struct pattern *p, struct st_str path, bool leads_on)
{
    uint64_t start = with_skips(p, 1);
    uint64_t places = start;
    while (path.n > 0) {
        places = after_name(p, places, st_take_until(&path, '/'));
        if ((places >> p->count & 1) != 0)
            return true;
    }
    return leads_on && (places & ~start) != 0;
}

bool guard_matches(struct st_str patterns, const char *path, bool leads_on)
{
    bool matches = false;
    while (patterns.n > 0) {
        struct pattern p;
        struct st_str line = st_take_until(&patterns, '\n');
        bool exempts = !leads_on && st_text_starts(line, ST_GUARD_EXEMPTION);
        split(exempts ? st_text_from(line, 1) : line, &p);
        if (line.n > 0 && pattern_matches(&p, st_str_of(path), leads_on))
            matches = !exempts;
    }
    return matches;
}

struct st_str guard_next_entry(struct st_str *patterns, const char *path)
{
    while (patterns->n > 0) {
        struct st_str name = st_take_until(patterns, '\n');
        struct st_str file = st_take_until(&name, ':');
        if (st_take_text(&name, ":") && name.n > 0 && guard_matches(file, path, false))
            return name;
    }
    return ST_STR("");
}

/* --- making patterns -------------------------------------------------------------------------- */

/* Goes on from the folder that begins at `start`. False: the path leaves the top. */
static bool walk(struct st_buf *out, size_t start, struct st_str path)
{
    while (path.n > 0) {
        struct st_str name = st_take_until(&path, '/');
        if (st_str_equal(name, ST_STR(".."))) {
            if (out->n == start)
                return false;
            size_t slash = out->n - 1;
            while (slash > start && out->p[slash] != '/')
                slash--;
            st_buf_truncate(out, slash);
        } else if (name.n > 0 && !st_str_equal(name, ST_STR("."))) {
            st_buf_add_char(out, '/');
            for (size_t i = 0; i < name.n; i++)
                st_buf_add_char(out, strchr("*[\\\n", name.p[i]) != NULL ? '?' : name.p[i]);
        }
    }
    return true;
}

void guard_add_destination(struct st_buf *patterns, const char *path, const char *destination)
{
    st_buf_add_char(patterns, '\n');
    size_t start = patterns->n;
    bool is_inside = destination[0] != '/' && walk(patterns, start, st_str_of(path)) &&
                     walk(patterns, start, ST_STR("..")) &&
                     walk(patterns, start, st_str_of(destination));
    if (!is_inside)
        st_buf_truncate(patterns, start);
}

/* A pattern that begins with a member's folder is meant for that member alone. */
static bool is_from_each_top(struct st_str pattern, const struct st_members *members)
{
    struct st_str file = st_take_until(&pattern, ':');
    bool is_from_top = file.n > 1 && memchr(file.p, '/', file.n - 1) != NULL;
    file = st_text_trim(file, "/");
    struct st_str first = st_take_until(&file, '/');
    ST_EACH_MEMBER (m, members)
        is_from_top &= !st_str_equal(first, st_str_of(m->name));
    return is_from_top;
}

void guard_add_patterns(struct st_buf *out, const char *patterns, const struct st_members *members)
{
    for (struct st_str rest = st_str_of(patterns), line; st_line_next(&rest, &line);) {
        st_buf_add_line(out, line);
        const char *sign = st_take_text(&line, ST_GUARD_EXEMPTION) ? ST_GUARD_EXEMPTION : "";
        if (is_from_each_top(line, members))
            ST_EACH_MEMBER (m, members)
                st_buf_printf(out, "%s/%s/%.*s\n", sign, m->name, (int)line.n, line.p);
    }
}

#define NODE_TOOLS "npm pnpm yarn bun"

/* A tool reads the first of several names that it finds. So a row has all, also those that are rare. */
static const struct {
    const char *tools;
    const char *definition, *build_files;
} tool_files[] = {
    {"make gmake", "Makefile::test\nMakefile::check\nGNUmakefile\n",
     "Makefile\n*.mk\nMakefile.am\nconfigure.ac\n"},
    {NODE_TOOLS,
     "package.json::test\npackage.json::pretest\npackage.yaml\npackage.json5\n"
     ".npmrc\n.yarnrc*\n.pnpmfile.*\nbunfig.toml\njest.config.*\nvitest.config.*\n"
     "vitest.workspace.*\n.mocharc*\n",
     "package.json\npnpm-workspace.yaml\nvite*.config.*\n"},
    {"pytest",
     "pyproject.toml::tool.pytest*\nsetup.cfg::tool:pytest\ntox.ini::pytest\n*pytest.ini\n"
     "*pytest.toml\nuv.toml\n/pytest.py\n/pytest\nsitecustomize.py\n",
     "pyproject.toml\ntox.ini\nsetup.cfg\nsetup.py\nconftest.py\npytest.py\n"},
    {"cargo", ".cargo\nrust-toolchain*\n", "Cargo.toml\nbuild.rs\n"},
    {"go", "go.work\n", "go.mod\n"},
    {"cmake ctest", "CTest*.cmake\n", "CMakeLists.txt\n*.cmake\nCMake*Presets.json\n"},
    {"meson", "", "meson.build\nmeson.options\nmeson_options.txt\n"},
    {"rake", "Rakefile*\n.rspec\n", "*.rake\n"},
    {"mvn ./mvnw", "mvnw\n.mvn\n", "pom.xml\n"},
    {"gradle ./gradlew", "gradlew\ngradle-wrapper.*\n", "*.gradle\n*.gradle.kts\n"},
};

static void add_of_tools(struct st_buf *patterns, const char *check, bool with_build_files)
{
    for (size_t i = 0; i < sizeof tool_files / sizeof *tool_files; i++) {
        bool is_used = false;
        for (struct st_str rest = st_str_of(tool_files[i].tools); rest.n > 0;)
            is_used |= st_text_lists(st_str_of(check), ' ', st_take_until(&rest, ' '));

        if (is_used)
            st_buf_add_text(patterns, tool_files[i].definition);
        if (is_used && with_build_files)
            st_buf_add_text(patterns, tool_files[i].build_files);
    }
}

static void add_script(struct st_buf *patterns, struct st_str name)
{
    ST_AUTO(st_buf_release) struct st_buf line = {.alloc = patterns->alloc};
    st_buf_printf(&line, "package.json::%.*s\n", (int)name.n, name.p);
    patterns->failed |= line.failed;
    if (strstr(st_buf_text(patterns), st_buf_text(&line)) == NULL)
        st_buf_add_str(patterns, st_buf_str(&line));
}

/* The value of an option looks like a script. So each word after `run` counts, which only guards more. */
static void add_scripts_of_command(struct st_buf *patterns, struct st_str words)
{
    bool has_tool = false;
    bool has_run = false;
    while (words.n > 0) {
        struct st_str word = st_text_trim(st_take_until(&words, ' '), "'\"");
        bool is_name = word.n > 0 && strchr("-*<>", word.p[0]) == NULL;
        if (has_run && is_name)
            add_script(patterns, word);

        has_run |= has_tool && st_text_lists(ST_STR("run run-script"), ' ', word);
        has_tool |= st_text_lists(ST_STR(NODE_TOOLS), ' ', word);
    }
}

void guard_add_scripts(struct st_buf *patterns, const char *line)
{
    for (const char *at = line; at != NULL && *at != '\0';) {
        size_t size = strcspn(at, COMMAND_ENDS);
        add_scripts_of_command(patterns, (struct st_str){at, size});
        at += size;
        at += strspn(at, COMMAND_ENDS);
    }
}

void guard_add_definition(struct st_buf *patterns, const char *check)
{
    add_of_tools(patterns, check, false);
    guard_add_scripts(patterns, check);
}

void guard_add_tool_files(struct st_buf *patterns, const char *check)
{
    add_of_tools(patterns, check, true);
}
