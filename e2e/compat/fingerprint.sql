-- What Table.fingerprint of the newest release computes for the table of follower.py.
-- A release's data keeps a copy, after the generator has compared the result with the stored position.
SELECT encode(sha256(convert_to(concat_ws('|', t.oid,
  (SELECT array_agg((attnum, attname, atttypid, atttypmod, '{}'::name[], NULL::oid) ORDER BY attnum)
    FROM pg_attribute WHERE attrelid = t.oid AND attnum > 0),
  ARRAY[(t.oid, relfilenode, relreplident, '{}'::xid[], ARRAY(SELECT indkey::text FROM pg_index WHERE indrelid = t.oid))],
  (SELECT (xmin, ARRAY(SELECT oid FROM pg_publication_rel WHERE prpubid = p.oid)) FROM pg_publication p)), 'UTF8')), 'hex')
FROM pg_class t WHERE relname = 'products'
