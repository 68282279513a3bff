// The form in which users set their picture, title and status, and their name if they have none.

import { ask } from "../server/api.js";
import { sendForm } from "../server/contentpolicy.js";
import { form } from "./forms.js";
import { button, el, fill } from "../base/dom.js";
import { initials, renewPictures } from "../base/parts.js";
import { nameField } from "../signin/ownname.js";
import { statusEndField } from "./statusend.js";
import { currentStatus } from "../people/userstatus.js";
import { say } from "../languages/words.js";

const uploadSide = 384; // pixels: twice what the server keeps

/**
 * squareOf returns the middle of a picture as a small JPEG. The browser turns it as its camera says.
 * @param {File} file
 * @returns {Promise<Blob>}
 */
async function squareOf(file) {
  const unreadable = new Error(say("This file is no picture that the browser can read."));
  const source = await createImageBitmap(file).catch(() => Promise.reject(unreadable));
  const side = Math.min(source.width, source.height);
  const canvas = el("canvas", { width: uploadSide, height: uploadSide });
  const context = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d"));
  context.fillStyle = "white"; // a JPEG cannot be transparent
  context.fillRect(0, 0, uploadSide, uploadSide);
  context.imageSmoothingQuality = "high";
  const [left, top] = [(source.width - side) / 2, (source.height - side) / 2];
  context.drawImage(source, left, top, side, side, 0, 0, uploadSide, uploadSide);
  source.close();
  return new Promise((done, failed) => {
    canvas.toBlob((blob) => (blob ? done(blob) : failed(unreadable)), "image/jpeg", 0.9);
  });
}

/** @param {import("../server/api.js").Me} me */
function pictureField(me) {
  /** @type {Blob | null | undefined} null: the picture is to be removed; undefined: it stays */
  let chosen;
  const preview = el("span", {}, initials(me, "large"));
  const said = el("p", { role: "alert", class: "said" });
  const picker = el("input", { type: "file", accept: "image/*", hidden: true, "aria-label": say("Choose a picture") });
  const choose = button(say("Choose a picture"), () => picker.click());
  const show = (/** @type {Blob | null} */ picture) => {
    chosen = picture;
    const face = initials(me, "large");
    fill(face);
    if (picture) {
      const src = URL.createObjectURL(picture);
      face.append(el("img", { src, alt: "", onload: () => URL.revokeObjectURL(src) }));
    }
    fill(preview, face);
    fill(said);
    remove.hidden = !picture;
    choose.focus();
  };
  const remove = button(say("Remove the picture"), () => show(null), { hidden: !me.picture });
  picker.addEventListener("change", () => {
    const file = picker.files?.[0];
    picker.value = "";
    return file && squareOf(file).then(show, (e) => fill(said, e.message));
  });
  const fixed = el("small", {}, say("Your organisation sets it."));
  const controls = me.fixed_picture ? [fixed] : [choose, remove, picker];
  const save = () => chosen !== undefined && ask(chosen ? "PUT" : "DELETE", "/me/picture", chosen ?? undefined);
  return { view: el("div", {}, el("div", { class: "choices" }, preview, ...controls), said), save };
}

/** @param {string} id @param {string} label @param {Record<string, any>} attributes @param {string} hint */
function textField(id, label, attributes, hint) {
  const described = { "aria-describedby": id + "-hint" };
  const input = el("input", { id, dir: "auto", maxlength: 100, autocomplete: "off", ...described, ...attributes });
  const parts = [el("label", { for: id }, label), input, el("small", { id: id + "-hint" }, hint)];
  return { input, view: el("div", { class: "field" }, ...parts) };
}

/** @param {import("../shell/state.js").State} state */
export function showProfileForm(state) {
  const { me } = state;
  const picture = pictureField(me);
  const name = me.nameless ? nameField() : undefined;
  const titleHint = me.fixed_title ? say("Your organisation sets it.") : say("What you do, such as Accountant.");
  const title = textField("jobtitle", say("Title"), { value: me.title ?? "", readonly: me.fixed_title }, titleHint);
  const status = textField("statustext", say("Status"), { value: currentStatus(me) }, say("Such as: back on Monday."));
  const end = statusEndField(status.input.value ? me.status_until : undefined);
  const note = el("p", { class: "dim" }, say("Colleagues see your profile. It is recorded like a message."));
  form(say("Profile"), [picture.view, name?.view, title.view, status.view, end.view, note], async () => {
    await picture.save();
    const texts = {
      status: status.input.value,
      status_until: status.input.value && end.value(),
      ...(!me.fixed_title && { title: title.input.value }),
    };
    state.me = await sendForm("PATCH", "/me/profile", { ...texts, name: name?.input.value.trim() || undefined });
    renewPictures(state.me);
  });
}
