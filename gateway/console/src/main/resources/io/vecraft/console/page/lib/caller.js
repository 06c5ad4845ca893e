// What whoami allows. This only hides what would fail: the server decides each call.

/**
 * @typedef {object} Right
 * @property {string[]} permissions
 * @property {boolean} cluster
 * @property {string} collections a name, or the beginning of names and a star
 * @property {string} [tenant] absent for all tenants; empty for collections without tenancy
 * @property {object} [filter]
 *
 * @typedef {{principal: string, credential_id?: string, user?: string, grants: string[], rights: Right[]}} Caller
 */

/**
 * @param {Caller} caller
 * @param {string} permission
 * @param {string} collection
 */
export function rightsOn(caller, permission, collection) {
  return caller.rights.filter(
    ({ permissions, collections }) =>
      permissions.includes(permission) &&
      (collections.endsWith("*") ? collection.startsWith(collections.slice(0, -1)) : collection === collections),
  );
}

/**
 * @param {Caller} caller
 * @param {string} permission
 * @param {string} [collection] without it, the question is about the cluster
 * @param {string} [tenant] without it, any tenant counts
 */
export function may(caller, permission, collection, tenant) {
  if (collection === undefined) {
    return caller.rights.some((right) => right.cluster && right.permissions.includes(permission));
  }
  return rightsOn(caller, permission, collection).some(
    (right) => tenant === undefined || right.tenant === undefined || right.tenant === tenant,
  );
}

/**
 * @param {Caller} caller
 * @param {string} permission
 */
export function maySomewhere(caller, permission) {
  return caller.rights.some((right) => right.permissions.includes(permission));
}
