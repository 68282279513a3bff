// Contents of files that are not uploaded yet, in a database of the browser. So an upload can go on after the page was closed.

/** Contents keeps them for a user, by the keys of the uploads, until the user signs out. */
export class Contents {
  /** @param {string} user */
  constructor(user) {
    /** @type {Promise<IDBDatabase>} */
    this.database = new Promise((done, failed) => {
      const opening = indexedDB.open("parley " + user);
      opening.addEventListener("upgradeneeded", () => opening.result.createObjectStore("files"));
      opening.addEventListener("success", () => done(opening.result));
      opening.addEventListener("error", () => failed(opening.error));
    });
    this.database.catch(() => {}); // it is awaited below
  }

  /**
   * @template T
   * @param {"readonly" | "readwrite"} mode
   * @param {(files: IDBObjectStore) => IDBRequest<T>} request
   * @returns {Promise<T>}
   */
  async ask(mode, request) {
    const files = (await this.database).transaction("files", mode).objectStore("files");
    return new Promise((done, failed) => {
      const asked = request(files);
      asked.addEventListener("success", () => done(asked.result));
      asked.addEventListener("error", () => failed(asked.error));
    });
  }

  /**
   * put keeps a content. If the browser has no room for it, get does not find it.
   * @param {string} key @param {Blob} content
   */
  async put(key, content) {
    await this.ask("readwrite", (files) => files.put(content, key)).catch(() => {});
  }

  /**
   * get returns a content, null if there is none.
   * @param {string} key
   * @returns {Promise<Blob | null>}
   */
  get(key) {
    return this.ask("readonly", (files) => files.get(key)).then((content) => content ?? null, () => null);
  }

  /**
   * only removes all contents except some.
   * @param {Set<string>} keys
   */
  async only(keys) {
    const all = await this.ask("readonly", (files) => files.getAllKeys()).catch(() => []);
    await Promise.allSettled(all.filter((key) => !keys.has(String(key))).map((key) => this.ask("readwrite", (files) => files.delete(key))));
  }
}
