/* edit_distance.c - see edit_distance.h. */
#include "base/util/edit_distance.h"

#include <stdbool.h>
#include <string.h>
#include <sys/param.h>

unsigned st_edit_distance(const char *a, const char *b)
{
    size_t n = strnlen(a, EDIT_DISTANCE_SIZE_MAX), m = strnlen(b, EDIT_DISTANCE_SIZE_MAX);
    unsigned d[EDIT_DISTANCE_SIZE_MAX + 1]
              [EDIT_DISTANCE_SIZE_MAX + 1]; /* by the lengths of the prefixes */

    for (size_t j = 0; j <= m; j++)
        d[0][j] = (unsigned)j;
    for (size_t i = 1; i <= n; i++) {
        d[i][0] = (unsigned)i;
        for (size_t j = 1; j <= m; j++) {
            unsigned changed = d[i - 1][j - 1] + (a[i - 1] != b[j - 1]);
            d[i][j] = MIN(changed, MIN(d[i - 1][j], d[i][j - 1]) + 1);
            bool swapped = i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1];
            if (swapped)
                d[i][j] = MIN(d[i][j], d[i - 2][j - 2] + 1);
        }
    }
    return d[n][m];
}
