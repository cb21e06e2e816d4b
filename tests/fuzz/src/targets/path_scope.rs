//! Fuzzes path scopes (WLCG profile): no path outside a held path is ever granted, however it is spelled.

use woad_identity::tokens::scope::{HeldScopes, Scope, ScopeList};

use crate::Target;

pub(super) const TARGET: Target = Target {
    name: "path_scope",
    run: target,
    seeds: || crate::text_seeds(&["/a\n/a/b", "/a/b\n/a", "/\n/x", "/a%20b\n/a%20b/c", "/a\n/a/../b", "/%41\n/A/b"]),
    dictionary: &[
        "/", "..", ".", "%2e", "%2E%2e", "%2f", "%5c", "\\", ";", "%3b", "%00", "%25", "//", "/../", "a", "\n",
    ],
    rounds: 20_000,
};

/// Resolves a path as a storage service would: backslashes count as slashes, parameters are dropped, dot segments are
/// applied, and names are decoded. With `decode`, the whole path is first decoded repeatedly until it stops changing.
fn resolve_path(path: &str, decode: bool) -> Vec<String> {
    let mut text = path.to_owned();
    for next in std::iter::successors(decode.then(|| percent_decode(path)), |text| Some(percent_decode(text))) {
        if next == text {
            break;
        }
        text = next;
    }
    let mut out = Vec::new();
    for segment in text.split(['/', '\\']) {
        match segment.split(';').next().unwrap_or_default() {
            "" | "." => {}
            ".." => drop(out.pop()),
            name => out.push(percent_decode(name)),
        }
    }
    out
}

pub(super) fn percent_decode(text: &str) -> String {
    let bytes = text.as_bytes();
    let mut out = Vec::new();
let mut offset = 0;
    while offset < bytes.len() {
        let hex = (bytes[offset] == b'%').then(|| text.get(offset + 1..offset + 3)).flatten();
        let byte = hex.and_then(|hex| u8::from_str_radix(hex, 16).ok());
        out.push(byte.unwrap_or(bytes[offset]));
        offset += if byte.is_some() { 3 } else { 1 };
    }
    String::from_utf8_lossy(&out).into_owned()
}

/// The input is two lines: the held path and the requested path. Checks that a granted path is inside the held one.
pub fn target(data: &[u8]) {
    let Some((held_path, requested)) = crate::as_utf8(data).and_then(|text| text.split_once('\n')) else { return };
    if held_path.contains(' ') {
        return;
    }
    let Ok(list) = ScopeList::parse(&format!("storage.read:{held_path}")) else { return };
    let Ok(scope) = Scope::parse(&format!("storage.read:{requested}")) else { return };
    if HeldScopes::new(&list, &[]).allows(&scope) {
        for decode in [false, true] {
            let outer = resolve_path(held_path, decode);
let inner = resolve_path(requested, decode);
            assert!(inner.starts_with(&outer), "{requested:?} is outside {held_path:?}");
        }
    }
    for other in ["storage.modify", "storage.create", "storage.reader", "storage"] {
        let other = Scope::parse(&format!("{other}:{requested}"));
        assert!(
            !other.is_ok_and(|other| HeldScopes::new(&list, &[]).allows(&other)),
            "a scope for one action must not allow another"
        );
    }
}
