//! Runs the fuzz target named by `WOAD_FUZZ_TARGET`. If set, `WOAD_FUZZ_SEEDS` is a directory to write the target's
//! seeds to, and `WOAD_FUZZ_WORDS` a file to write its dictionary to.
#![no_main]

use std::path::Path;

use libfuzzer_sys::fuzz_target;
use woad_fuzz::{Target, targets};

fn target() -> &'static Target {
    let name = std::env::var("WOAD_FUZZ_TARGET").unwrap_or_default();
    targets::by_name(&name).unwrap_or_else(|| panic!("WOAD_FUZZ_TARGET={name} names no target"))
}

fn export_seeds_and_dictionary() -> &'static Target {
    let target = target();
    if let Some(dir) = std::env::var_os("WOAD_FUZZ_SEEDS") {
        for (index, seed) in (target.seeds)().iter().enumerate() {
            std::fs::write(Path::new(&dir).join(format!("seed-{index}")), seed).expect("cannot write a seed");
        }
    }
    if let Some(file) = std::env::var_os("WOAD_FUZZ_WORDS") {
        let escape_byte = |byte: u8| format!("\\x{byte:02x}");
        let format_word = |word: &&str| format!("\"{}\"\n", word.bytes().map(escape_byte).collect::<String>());
        let dictionary: String = target.dictionary.iter().map(format_word).collect();
        std::fs::write(file, dictionary).expect("cannot write the dictionary");
    }
    target
}

fuzz_target!(init: { export_seeds_and_dictionary(); }, |data: &[u8]| {
    static TARGET: std::sync::OnceLock<&Target> = std::sync::OnceLock::new();
    (TARGET.get_or_init(target).run)(data);
});
