// A binary file. If its first bytes are those of a common raster format, the page shows the picture.
//
// The bytes come from ordinary reads (stored_bytes.c has their layout), and only the decoded pixels reach a
// canvas. So no URL serves a user's file, and the content security policy needs no exception.

import { h } from './dom.js';
import { count } from './parts.js';
import { health, readOnce, update } from './store.js';

/** The stored text that stands for a binary file. */
const POINTER = /^\ufdd0binary file, (\d+) bytes, checksum ([\da-f]{16})$/;
const SIGNATURES = {
  'image/png': /^\x89PNG\r\n\x1a\n/,
  'image/jpeg': /^\xff\xd8\xff/,
  'image/gif': /^GIF8[79]a/,
  'image/webp': /^RIFF.{4}WEBP/s,
  'image/bmp': /^BM.{4}\0{4}/s,
};
/** A larger picture is scaled down, because a browser limits the size of a canvas. Pixels. */
const EDGE_MAX = 2000;

/** By the entity of their bytes. @type {Map<string, {bitmap?: ImageBitmap, isWanted: boolean}>} */
const pictures = new Map();
/** @type {WeakSet<HTMLCanvasElement>} */
const painted = new WeakSet();

/** @param {string} stored */
export const isBinary = stored => POINTER.test(stored);

/** Of a file that is no picture, it reads only the first part. It throws if the bytes are damaged.
 * @param {string} entity */
async function decode(entity) {
  const first = await readOnce('fact get', [entity, '0']);
  const start = atob(first.data?.value ?? '');
  const type = Object.entries(SIGNATURES).find(([, signature]) => signature.test(start))?.[0];
  if (!type) return undefined;

  const { data } = await readOnce('fact list', ['--limit=0', entity]);
  const parts = data?.facts.toSorted((a, b) => Number(a.attribute) - Number(b.attribute));
  const bytes = parts?.map(part => Uint8Array.from(atob(part.items[0].value ?? ''), byte => byte.charCodeAt(0)));
  return createImageBitmap(new Blob(bytes, { type }));
}

/** @param {string} entity */
function bitmapOf(entity) {
  const one = pictures.get(entity) ?? { isWanted: true };
  one.isWanted = true;
  if (!pictures.has(entity)) {
    pictures.set(entity, one);
    decode(entity).then(
      bitmap => update(one, { bitmap }),
      () => {}, // the description of the file stays
    );
  }
  return one.bitmap;
}

/** @param {string} pointer */
export function binaryFile(pointer) {
  const [, size, checksum] = pointer.match(POINTER) ?? [];
  const entity = `file:.strata/${checksum}-${size}`;
  // While the server is away, the picture is forgotten. So a read that has failed is repeated afterwards.
  const bitmap = !health.error && bitmapOf(entity);
  if (!bitmap) return h('p.soft', {}, `A ${pointer.slice(1)}.`);

  const scale = Math.min(1, EDGE_MAX / Math.max(bitmap.width, bitmap.height));
  const [width, height] = [bitmap.width, bitmap.height].map(edge => Math.ceil(edge * scale));
  return h(
    'figure.picture',
    { key: entity },
    h('canvas', { width, height, 'data-entity': entity, role: 'img', 'aria-label': 'The picture in the file' }),
    h('figcaption.soft', {}, `${bitmap.width} × ${bitmap.height}, ${count(Number(size), 'byte')}`),
  );
}

document.addEventListener('drawn', () => {
  for (const canvas of document.querySelectorAll('canvas')) {
    const bitmap = pictures.get(canvas.dataset.entity ?? '')?.bitmap;
    if (bitmap && !painted.has(canvas)) canvas.getContext('2d')?.drawImage(bitmap, 0, 0, canvas.width, canvas.height);
    painted.add(canvas);
  }

  for (const [entity, one] of pictures) {
    if (!one.isWanted) {
      one.bitmap?.close();
      pictures.delete(entity);
    }
    one.isWanted = false;
  }
});
