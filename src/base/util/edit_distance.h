/* edit_distance.h - how near a mistyped word is to a known one. */
#ifndef ST_EDIT_DISTANCE_H
#define ST_EDIT_DISTANCE_H

/* Only so many bytes of each word count. */
#define EDIT_DISTANCE_SIZE_MAX 64

/* Letters to change, insert, delete or swap to get from a to b. */
unsigned st_edit_distance(const char *a, const char *b);

#endif
