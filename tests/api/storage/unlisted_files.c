/* unlisted_files.c - `unlisted_files PLACE` reads paths below that place, and prints those without a row. */
#include "api/storage/local_state.h"

#include <stdio.h>
#include <string.h>

int main(int argc, char **argv)
{
    static const char *const places[] = {[ST_IN_STATE] = "state",
                                         [ST_IN_VIEWS] = "views",
                                         [ST_IN_GIT] = "git",
                                         [ST_IN_USER] = "user"};
    const size_t count = sizeof places / sizeof *places;
    size_t place = 0;
    while (argc == 2 && place < count && strcmp(places[place], argv[1]) != 0)
        place++;
    if (argc != 2 || place == count)
        return 2;

    char path[4096];
    while (fgets(path, sizeof path, stdin) != NULL) {
        path[strcspn(path, "\n")] = '\0';
        if (st_local_row_of((enum st_local_place)place, path) == NULL)
            printf("%s: %s\n", argv[1], path);
    }
    return 0;
}
