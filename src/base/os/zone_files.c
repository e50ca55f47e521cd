/* zone_files.c - see zone_files.h. The C library takes no part, so a static program works alike. */
#include "base/os/zone_files.h"

#include "base/os/file_io.h"
#include "base/pure/date.h"

#include <stdio.h>
#include <stdlib.h>

/* The largest file of the zone database has 4 KB. */
#define ZONE_FILE_SIZE_MAX 65536

#define NAME_LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789/_+-"

/* Linux and macOS have the first; macOS also the second, and NixOS only the third. */
static const char *const directories[] = {"/usr/share/zoneinfo", "/var/db/timezone/zoneinfo",
                                          "/etc/zoneinfo"};

/* NULL: there is none. As in the C library, TZDIR replaces the usual places. */
static const char *find_directory(void)
{
    const char *chosen = getenv("TZDIR");
    if (chosen != NULL && chosen[0] != '\0')
        return st_is_directory(chosen) ? chosen : NULL;

    for (size_t i = 0; i < sizeof directories / sizeof *directories; i++)
        if (st_is_directory(directories[i]))
            return directories[i];
    return NULL;
}

/* A name may come from another copy. Without a dot, it cannot leave the directory. "localtime" is a
 * link to the machine's own zone, so it would mean other times on each machine. */
static bool is_zone_name(const char *name)
{
    size_t size = strlen(name);
    return size > 0 && size < ST_ZONE_NAME_SIZE && strspn(name, NAME_LETTERS) == size &&
           name[0] != '/' && strcmp(name, "localtime") != 0;
}

static bool is_utc(const char *name)
{
    return strcmp(name, "UTC") == 0 || strcmp(name, "Etc/UTC") == 0 || strcmp(name, "utc") == 0;
}

void st_zone_file_release(struct st_zone_file *file)
{
    free(file->bytes);
    *file = (struct st_zone_file){.bytes = NULL};
}

enum st_code st_zone_load(struct st_zone_file *file, const char *name)
{
    if (!is_zone_name(name))
        return ST_INVALID;
    if (strcmp(file->name, name) == 0)
        return ST_OK;

    st_zone_file_release(file);
    if (is_utc(name))
        return ST_OK;

    const char *directory = find_directory();
    if (directory == NULL)
        return ST_NOT_FOUND;

    size_t size = 0;
    struct st_pathname path = st_path_in(directory, "%s", name);
    if (st_is_file(path.text))
        file->bytes = st_file_read(path.text, ZONE_FILE_SIZE_MAX, &size);
    if (file->bytes == NULL || !st_zone_parse((struct st_str){file->bytes, size}, &file->zone)) {
        st_zone_file_release(file);
        return ST_INVALID;
    }

    (void)snprintf(file->name, sizeof file->name, "%s", name);
    return ST_OK;
}

void st_zone_time_text(const struct st_zone *zone, int64_t utc_s, char out[ST_ZONE_TIME_SIZE])
{
    static const char *const weekdays[] = {"Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"};
    int64_t local_s = utc_s + st_zone_offset(zone, utc_s);
    int64_t day = local_s / ST_DAY_S;
    int clock_s = (int)(local_s % ST_DAY_S);
    struct st_date date = st_date_of(day);

    int size = snprintf(out, ST_ZONE_TIME_SIZE, "%s %04d-%02d-%02d %02d:%02d:%02d",
                        weekdays[st_date_weekday(day)], (int)date.year, (int)date.month,
                        (int)date.day, clock_s / 3600, clock_s / 60 % 60, clock_s % 60);
    if (clock_s % 60 == 0 && size < ST_ZONE_TIME_SIZE)
        out[size - (int)strlen(":00")] = '\0';
}

static bool keep_name(const char *text, char name[ST_ZONE_NAME_SIZE])
{
    const char *in_data = strstr(text, "zoneinfo/");
    if (in_data != NULL)
        text = in_data + strlen("zoneinfo/");
    if (text[0] == '\0' || is_utc(text) || strcmp(text, "UTC0") == 0)
        text = "UTC";
    if (!is_zone_name(text))
        return false;

    (void)snprintf(name, ST_ZONE_NAME_SIZE, "%s", text);
    return true;
}

bool st_zone_of_machine(char name[ST_ZONE_NAME_SIZE])
{
    const char *chosen = getenv("TZ");
    if (chosen != NULL && chosen[0] == ':')
        chosen++;
    if (chosen != NULL && strcmp(chosen, "/etc/localtime") != 0)
        return keep_name(chosen, name);

    char text[ST_PATH_SIZE];
    if (st_link_read("/etc/localtime", text) && keep_name(text, name))
        return true;
    if (st_file_head("/etc/timezone", text, sizeof text) > 0) {
        text[strcspn(text, " \r\n")] = '\0';
        return keep_name(text, name);
    }

    /* A machine without any setting, such as a bare container, runs on UTC. */
    return !st_exists("/etc/localtime") && keep_name("UTC", name);
}
