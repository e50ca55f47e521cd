/* project_names.c - what Strata and Claude Code call a project. Other machines compute the same names, so they must never change. */
#include "api/internal/project_memory.h"

#include "base/git/git_address.h"
#include "base/util/text_scan.h"

#include <inttypes.h>
#include <stdio.h>

#define LOWER_CASE "abcdefghijklmnopqrstuvwxyz0123456789"
#define UPPER_CASE "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define PLAIN      LOWER_CASE "._-"
#define HASH_SIZE  17 /* with its equals sign */

static void lower(char *text)
{
    for (; *text != '\0'; text++)
        if (strchr(UPPER_CASE, *text) != NULL)
            *text += 'a' - 'A';
}

/* A slash becomes a plus sign. Any other change could make two texts equal, so it adds a hash of the text. */
static struct st_pathname as_name(const char *text, const char *allowed)
{
    struct st_pathname name;
    snprintf(name.text, sizeof name.text, "%.*s", ST_PROJECT_NAME_MAX, text);
    lower(name.text);
    for (char *p = name.text; *p != '\0'; p++) {
        if (*p == '/')
            *p = '+';
        else if (strchr(allowed, *p) == NULL || (*p == '.' && p == name.text))
            *p = '_';
    }

    size_t size = strlen(text);
    if (strspn(text, allowed) < size || text[0] == '.' || size > ST_PROJECT_NAME_MAX)
        snprintf(name.text + strnlen(name.text, ST_PROJECT_NAME_MAX - HASH_SIZE), HASH_SIZE + 1,
                 "=%016" PRIx64, st_checksum(text, size));
    return name;
}

struct st_pathname st_project_name_of_address(const char *address)
{
    /* Hosts ignore the case of a repository's name, but a disk may not. */
    struct st_pathname place = st_git_address_place(address);
    if (place.text[0] != '/')
        lower(place.text);
    return as_name(place.text, PLAIN "/");
}

struct st_pathname st_project_name_of_text(const char *text)
{
    if (strchr(text, ':') != NULL)
        return st_project_name_of_address(text);

    char lowered[ST_PATH_SIZE];
    snprintf(lowered, sizeof lowered, "%s", text);
    lower(lowered);
    return as_name(lowered, PLAIN "/+=");
}

/* Claude Code replaces each UTF-16 unit that is no ASCII letter or digit. */
struct st_pathname st_project_slug(const char *path)
{
    struct st_pathname slug = {""};
    const uint8_t *p = (const uint8_t *)path;
    for (size_t size = 0; *p != '\0' && size + 2 < sizeof slug.text; p++) {
        bool continues_character = (*p & 0xc0) == 0x80;
        bool begins_two_units = *p >= 0xf0;
        if (!continues_character)
            slug.text[size++] = strchr(LOWER_CASE UPPER_CASE, *p) != NULL ? (char)*p : '-';
        if (begins_two_units)
            slug.text[size++] = '-';
    }
    return slug;
}
