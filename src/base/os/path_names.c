/* path_names.c - see path_names.h. */
#include "base/os/path_names.h"

#include "base/os/os_internal.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <utf8proc.h>

#define ALL_SPELLINGS (UTF8PROC_COMPOSE | UTF8PROC_CASEFOLD)
#ifdef __APPLE__
#define IF_CASE_COUNTS UTF8PROC_COMPOSE
#else
#define IF_CASE_COUNTS 0
#endif

static int is_named(void *wanted, const char *name)
{
    return strcmp(name, wanted) == 0;
}

/* Takes the first name that has a letter, and changes the case of that letter. */
static int respell(void *arg, const char *name)
{
    char *other = arg;
    snprintf(other, ST_PATH_SIZE, "%s", name);
    while (*other != '\0' && !(isascii(*other) && isalpha((unsigned char)*other)))
        other++;
    if (*other != '\0')
        *other ^= 'a' - 'A';
    return *other != '\0';
}

/* Whether the system finds a name that the directory does not list. If the directory has no name to
 * try, its parent tells. */
bool st_ignores_case(const char *dir)
{
    const struct st_env *env = st_env_posix();
    char other[ST_PATH_SIZE];
    struct stat st;
    struct st_pathname parent = st_path_in(dir, "..");
    int found = env->list(NULL, dir, respell, other);
    if (found == 0 && !st_is_same_file(dir, parent.text))
        return st_ignores_case(parent.text);
    return found > 0 && lstat(st_path_in(dir, "%s", other).text, &st) == 0 &&
           env->list(NULL, dir, is_named, other) == 0;
}

static struct st_pathname folded(const char *path, utf8proc_option_t options)
{
    struct st_pathname key;
    uint8_t *text = NULL;
    ssize_t n = options != 0 ? utf8proc_map((const uint8_t *)path, 0, &text,
                                            options | UTF8PROC_NULLTERM | UTF8PROC_STABLE)
                             : -1;
    snprintf(key.text, sizeof key.text, "%s", n >= 0 && n < ST_PATH_SIZE ? (char *)text : path);
    free(text);
    return key;
}

struct st_pathname st_path_key(const char *root, const char *path)
{
    struct st_pathname key = folded(path, ALL_SPELLINGS);
    return strcmp(key.text, path) == 0 || st_ignores_case(root) ? key
                                                                : folded(path, IF_CASE_COUNTS);
}

/* FNV-1a, blind to the case of ASCII letters. */
static uint32_t hash_caseless(const char *text, bool *is_ascii)
{
    uint32_t hash = 2166136261u;
    unsigned bits = 0;
    for (const unsigned char *p = (const unsigned char *)text; *p != '\0'; p++) {
        hash = (hash ^ (*p | 0x20u)) * 16777619u;
        bits |= *p;
    }
    *is_ascii = bits < 0x80;
    return hash;
}

uint32_t st_path_hash(const char *path)
{
    bool is_ascii;
    uint32_t hash = hash_caseless(path, &is_ascii);
    return is_ascii ? hash : hash_caseless(folded(path, ALL_SPELLINGS).text, &is_ascii);
}

/* Most pairs differ in an ASCII character before any other comes. */
static bool differ_plainly(const char *a, const char *b)
{
    for (; *a != '\0' && *b != '\0' && isascii(*a | *b); a++, b++)
        if (tolower((unsigned char)*a) != tolower((unsigned char)*b))
            return true;
    return false;
}

bool st_path_same(const char *root, const char *a, const char *b)
{
    if (strcmp(a, b) == 0)
        return true;
    return !differ_plainly(a, b) &&
           strcmp(folded(a, ALL_SPELLINGS).text, folded(b, ALL_SPELLINGS).text) == 0 &&
           strcmp(st_path_key(root, a).text, st_path_key(root, b).text) == 0;
}

static struct st_pathname start_of(const char *path, size_t size)
{
    struct st_pathname start;
    snprintf(start.text, sizeof start.text, "%.*s", (int)size, path);
    return start;
}

bool st_path_covers(const char *root, const char *name, const char *path)
{
    if (strcmp(name, "./") == 0)
        return true;
    if (differ_plainly(name, path))
        return false;

    /* Two spellings may differ in length, but not in their number of slashes. */
    size_t name_size = strcspn(name, "/"), path_size = strcspn(path, "/");
    while (name[name_size] == '/' && name[name_size + 1] != '\0' && path[path_size] == '/') {
        name_size += 1 + strcspn(name + name_size + 1, "/");
        path_size += 1 + strcspn(path + path_size + 1, "/");
    }
    bool is_whole_name = name[name_size] == '\0' || name[name_size + 1] == '\0';
    return is_whole_name && name_size > 0 &&
           st_path_same(root, start_of(name, name_size).text, start_of(path, path_size).text);
}

bool st_path_is_ascii(const char *path)
{
    while (*path != '\0' && isascii(*path))
        path++;
    return *path == '\0';
}

struct st_pathname st_path_spelled(const char *root, const char *path, enum st_spelling spelling)
{
    static const utf8proc_option_t options[] = {[ST_SPELLING_COMPOSED] = UTF8PROC_COMPOSE,
                                                [ST_SPELLING_DECOMPOSED] = UTF8PROC_DECOMPOSE,
                                                [ST_SPELLING_LOWER_CASE] = ALL_SPELLINGS};
    struct st_pathname other = folded(path, st_path_is_ascii(path) ? 0 : options[spelling]);
    return st_path_same(root, path, other.text) ? other : folded(path, 0);
}

struct st_pathname st_path_composed(const char *root, const char *path)
{
    struct st_pathname composed = st_path_spelled(root, path, ST_SPELLING_COMPOSED);
    bool finds =
        strcmp(composed.text, path) == 0 || st_exists(st_path_in(root, "%s", composed.text).text);
    return finds ? composed : folded(path, 0);
}
