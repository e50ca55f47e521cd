/*
 * screen.c - runs the secret screen over files, for screen.py. It reads paths from standard input, one on each line.
 * For each file with a secret, it prints the path, the line and the kind, but never the secret.
 */
#include "base/util/text_scan.h"
#include "engine/privacy/secret_formats.h"

#include <stdio.h>

static bool read_file(const char *path, struct st_buf *out)
{
    FILE *file = fopen(path, "rb");
    if (file == NULL)
        return false;

    char piece[65536];
    for (size_t size; (size = fread(piece, 1, sizeof piece, file)) > 0;)
        st_buf_add(out, piece, size);
    bool is_read = !ferror(file) && !out->failed;
    return fclose(file) == 0 && is_read;
}

int main(void)
{
    for (char path[4096]; fgets(path, sizeof path, stdin) != NULL;) {
        path[strcspn(path, "\n")] = '\0';
        ST_AUTO(st_buf_release) struct st_buf bytes = st_buf_new();
        if (!read_file(path, &bytes)) {
            perror(path);
            return 1;
        }

        struct st_str rest = st_buf_str(&bytes);
        struct st_found_secret secret;
        if (st_secret_next(&rest, &secret)) {
            struct st_str start = {bytes.p, (size_t)(secret.text.p - bytes.p) + 1};
            printf("%s\t%zu\t%s\n", path, st_line_count(start), secret.kind);
        }
    }
    return 0;
}
