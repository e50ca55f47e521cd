/* file_names.h - what the name of a file says about it. Letter case counts only where noted. */
#ifndef ST_FILE_NAMES_H
#define ST_FILE_NAMES_H

#include "base/pure/buffer.h"

/* The extensions of the files that a tracked directory shares, with spaces between them. */
#define ST_SHARED_EXTENSIONS "md markdown txt json jsonl ndjson yaml yml csv"

/* By extension. These are bits, so that a rule can name several. */
enum st_name_kind {
    ST_NAME_NOTE = 1,     /* Markdown */
    ST_NAME_DATA = 2,     /* the rest of ST_SHARED_EXTENSIONS */
    ST_NAME_PROGRAM = 4,  /* source code */
    ST_NAME_DOCUMENT = 8, /* other prose, pictures, and code in further languages */
    ST_NAME_UNKNOWN = 16,
};

enum st_name_kind st_name_kind_of(struct st_str name);
/* The offset of the last dot; name.n if there is none. */
size_t st_name_stem_size(struct st_str name);

/* A `*` in the pattern stands for any characters. */
bool st_name_matches(struct st_str pattern, struct st_str name, bool case_counts);
/* `patterns` has spaces between them. */
bool st_name_is_one_of(struct st_str name, const char *patterns);
/* Whether one of the patterns matches the path or a folder above it, name by name. Letter case counts.
 * With `or_leads_to`, a folder on the way to a pattern is covered too. */
bool st_patterns_cover(const char *patterns, struct st_str path, bool or_leads_to);
/* Takes the next run of ASCII letters off *rest. In camelCase, a capital begins a word. Empty: no more. */
struct st_str st_name_next_word(struct st_str *rest);

/* Its last part, without a slash. */
struct st_str st_name_of_path(const char *path);
/* `extensions` has spaces between them, and no dots. */
bool st_name_has_extension(const char *path, const char *extensions);
/* Whether it has the suffix of an archive or a compressed file. */
bool st_name_is_archive(const char *path);
/* Whether the extension is that of a note, of data or of a log. */
bool st_name_is_prose(const char *path);
/* Whether it has the extension of a programming language, or is a name like Makefile. In a whole directory,
 * each extension counts that is not for prose. */
bool st_name_is_code(const char *path, bool is_whole);
/* Whether agents read a file of this name as their instructions. */
bool st_name_is_instructions(const char *path);

/* --- original_names.c ------------------------------------------------------------------------- */

/* How surely a part of a name marks the file as a copy. */
enum st_copy_mark {
    ST_NO_MARK,
    ST_POSSIBLE_MARK, /* unrelated files often have it: notes-2.md */
    ST_LIKELY_MARK,   /* they seldom do: notes.md.Xk3p9Z */
    ST_CERTAIN_MARK,
};

struct st_original_name {
    struct st_str stem, extension; /* the name is the two together */
    enum st_copy_mark mark;
    bool is_packed_folder; /* the copy is an archive of this folder, whose extension is "/" */
};

/* Visits each name of which this one may be a backup, an autosave, a numbered or conflict copy, a
 * temporary file, a journal or an archive. */
void st_name_each_original(struct st_str name,
                           void (*visit)(void *arg, struct st_original_name original), void *arg);

#define ST_TEMPLATE_FILES "*.example *.sample *.template .env*example .env*sample .env*template"
/* Whether it only shows the form of a private file, as .env.example does. */
bool st_name_is_template(const char *path);

#endif
