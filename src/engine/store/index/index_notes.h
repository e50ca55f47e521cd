/*
 * index_notes.h - rows that a reader derives from the state, and keeps in the index for later readers.
 *
 * A process that applies records leaves such rows alone, since only their reader knows them. So notes must say
 * up to which entry of the history they hold, and whoever reads them brings them up to date first.
 * They are no part of the digest, and are gone when the index is rebuilt.
 */
#ifndef ST_INDEX_NOTES_H
#define ST_INDEX_NOTES_H

#include "engine/store/index/index.h"

/* The keys of the notes about landing begin with this (api/landing/landing_queue_order.c). */
#define ST_NOTES_OF_LANDING "~l"
/* And those about the merges of files (api/files/versions/file_merge.h). */
#define ST_NOTES_OF_MERGES "~m"

/* Within a read, which may see newer records afterwards: lets `update` change notes through
 * st_index_kv(). They are stored if the index lock is free. Otherwise they last for this read. `update`
 * may run twice, and must change nothing if its notes are up to date. */
[[nodiscard]] enum st_code st_index_notes_update(struct st_index *x,
                                                 enum st_code (*update)(void *arg), void *arg);
/* Bounds the memory of a long update. Ends all loans of rows. */
enum st_code st_index_notes_spill(struct st_index *x);

#endif
