/* file_names.c - see file_names.h. */
#include "engine/privacy/file_names.h"

#include "engine/privacy/secret_fields.h"

#define LANGUAGES                                                                                  \
    "sh bash zsh fish ps1 py js mjs cjs jsx ts tsx rb pl php lua go rs c h cc cpp java kt cs "     \
    "swift"
#define ARCHIVES                                                                                   \
    "zip 7z rar tar cpio cab bundle gz gzip tgz bz2 tbz tbz2 xz txz zst zstd tzst lz lz4 lzma "    \
    "lzo br z skill z0* z1* r0* r1*"
#define MARKUP "mdx rst org adoc asciidoc"

static int lowercase(char c)
{
    return st_is_upper(c) ? c - 'A' + 'a' : c;
}

static bool is_letter(char c)
{
    return lowercase(c) >= 'a' && lowercase(c) <= 'z';
}

bool st_name_matches(struct st_str pattern, struct st_str name, bool case_counts)
{
    /* After a mismatch, the last star takes one more character, and the rest is tried again. */
    size_t p = 0, n = 0, after_star = 0, star_end = 0;
    while (n < name.n) {
        bool has_more = p < pattern.n;
        if (has_more && pattern.p[p] == '*') {
            after_star = ++p;
            star_end = n;
        } else if (has_more && (case_counts ? pattern.p[p] == name.p[n]
                                            : lowercase(pattern.p[p]) == lowercase(name.p[n]))) {
            p++;
            n++;
        } else if (after_star > 0) {
            p = after_star;
            n = ++star_end;
        } else {
            return false;
        }
    }
    while (p < pattern.n && pattern.p[p] == '*')
        p++;
    return p == pattern.n;
}

bool st_name_is_one_of(struct st_str name, const char *patterns)
{
    for (struct st_str rest = st_str_of(patterns); rest.n > 0;)
        if (st_name_matches(st_take_until(&rest, ' '), name, false))
            return true;
    return false;
}

struct st_str st_name_next_word(struct st_str *rest)
{
    while (rest->n > 0 && !is_letter(rest->p[0]))
        st_take_front(rest, 1);

    size_t size = rest->n > 0;
    while (size < rest->n && is_letter(rest->p[size]) &&
           (!st_is_upper(rest->p[size]) || st_is_upper(rest->p[size - 1])))
        size++;
    return st_take_front(rest, size);
}

size_t st_name_stem_size(struct st_str name)
{
    for (size_t i = name.n; i > 0; i--)
        if (name.p[i - 1] == '.')
            return i - 1;
    return name.n;
}

static bool has_extension(struct st_str name, const char *extensions)
{
    size_t dot = st_name_stem_size(name);
    if (name.p == NULL || dot == name.n)
        return false;
    return st_name_is_one_of((struct st_str){name.p + dot + 1, name.n - dot - 1}, extensions);
}

enum st_name_kind st_name_kind_of(struct st_str name)
{
    if (has_extension(name, "md markdown"))
        return ST_NAME_NOTE;
    if (has_extension(name, ST_SHARED_EXTENSIONS))
        return ST_NAME_DATA;
    if (has_extension(name, LANGUAGES " bat cmd mts html css vue"))
        return ST_NAME_PROGRAM;
    if (has_extension(name,
                      MARKUP " tex pdf docx pptx png jpg jpeg gif webp svg ico mp3 mp4 sql pyi "
                             "ipynb hpp scala dart ex exs r jl zig hs clj svelte scss proto"))
        return ST_NAME_DOCUMENT;
    return ST_NAME_UNKNOWN;
}

struct st_str st_name_of_path(const char *path)
{
    struct st_str rest = st_str_of(path), name = rest;
    while (rest.n > 0)
        name = st_take_until(&rest, '/');
    return name;
}

bool st_name_has_extension(const char *path, const char *extensions)
{
    return has_extension(st_str_of(path), extensions);
}

/* A rotated archive, or a part of a split one, has a number or letters behind its suffix. */
bool st_name_is_archive(const char *path)
{
    struct st_str name = st_name_of_path(path);
    bool has_two_letters = name.n - st_name_stem_size(name) == sizeof "aa";
    bool is_part = has_extension(name, "bak old part* 0* 1* 2* 3* 4* 5* 6* 7* 8* 9*") ||
                   (has_two_letters && has_extension(name, "a* b*"));
    if (is_part && !has_extension(name, ARCHIVES))
        name.n = st_name_stem_size(name);
    return has_extension(name, ARCHIVES);
}

bool st_name_is_template(const char *path)
{
    return st_name_is_one_of(st_name_of_path(path), ST_TEMPLATE_FILES);
}

bool st_name_is_prose(const char *path)
{
    return st_name_has_extension(path, ST_SHARED_EXTENSIONS " " MARKUP " tsv log text");
}

bool st_name_is_code(const char *path, bool is_whole)
{
    struct st_str name = st_name_of_path(path);
    if (st_name_stem_size(name) < name.n)
        return is_whole ? !st_name_is_prose(path) : has_extension(name, LANGUAGES " sql");
    return st_name_is_one_of(name, "*file") && !st_name_is_one_of(name, "file");
}

bool st_name_is_instructions(const char *path)
{
    return st_name_is_one_of(st_name_of_path(path),
                             "AGENTS*.md CLAUDE*.md GEMINI.md SOUL.md TOOLS.md IDENTITY.md USER.md "
                             "HEARTBEAT.md BOOT.md BOOTSTRAP.md SKILL.md");
}

bool st_patterns_cover(const char *patterns, struct st_str path, bool or_leads_to)
{
    bool is_folder = path.n > 0 && path.p[path.n - 1] == '/';
    for (struct st_str list = st_str_of(patterns); list.n > 0;) {
        struct st_str pattern = st_take_until(&list, ' '), rest = path;
        bool matches = true;
        while (matches && pattern.n > 0 && rest.n > 0)
            matches =
                st_name_matches(st_take_until(&pattern, '/'), st_take_until(&rest, '/'), true);
        if (matches && (pattern.n == 0 || (or_leads_to && is_folder)))
            return true;
    }
    return false;
}
