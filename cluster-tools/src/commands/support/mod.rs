//! `woadctl support-bundle`: writes one archive with the diagnostics that a developer needs, without secrets or the
//! names of users.

mod archive;
mod ask;
mod local;
mod mask;

use std::path::PathBuf;

use clap::Args;
use serde_json::json;

use super::Operator;
use super::cluster::doctor::wall_ms;
use crate::failure::Failure;
use archive::Archive;
use mask::Masks;

#[derive(Args)]
pub(crate) struct SupportArgs {
    /// File to create, readable only by you. Default: woad-support-TIME.tar.gz in the current directory.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// systemd unit to take the latest log lines from, if the node runs on this machine.
    #[arg(long, value_name = "NAME", default_value = "woad")]
    unit: String,
    /// File with the node's log, if it does not log to the journal.
    #[arg(long, value_name = "FILE", conflicts_with = "unit")]
    log: Option<PathBuf>,
}

/// The files of the bundle, and those that could not be collected.
#[derive(Default)]
struct Gathered {
    files: Vec<(String, String)>,
    missing: Vec<(String, String)>,
}

impl Gathered {
    /// Adds a file, or records why it is missing.
    fn add(&mut self, name: &str, content: Result<String, String>) {
        match content {
            Ok(content) => self.files.push((name.to_owned(), content)),
            Err(why) => self.missing.push((name.to_owned(), why)),
        }
    }
}

const ABOUT: &str = "\
What a Woad cluster tells of itself, for whoever looks for a fault. Made by `woadctl support-bundle`.

Left out: passwords, tokens, keys, and people. What could name a person (user names, e-mail addresses, certificates' names,
addresses of machines that are no nodes) is written as masked-1, masked-2 and so on: the same everywhere in this bundle, and
without meaning outside it. Names of realms, nodes, folders and of your own hosts are in it: look through it before you send it.
";

/// Renders the README, which lists the included and the missing files.
fn readme(gathered: &Gathered, masks: &mut Masks) -> String {
    let files: String = gathered.files.iter().map(|(name, _)| ["- ", name, "\n"].concat()).collect();
    let mut reasons: Vec<(&str, Vec<&str>)> = Vec::new();
    for (name, why) in &gathered.missing {
        match reasons.iter_mut().find(|(known, _)| known == why) {
            Some((_, names)) => names.push(name),
            None => reasons.push((why, vec![name])),
        }
    }
    let missing = reasons.iter().map(|(why, names)| format!("- {}: {}\n", names.join(", "), masks.text(why)));
    let missing: String = missing.collect();
    let missing = if missing.is_empty() { "- nothing\n".to_owned() } else { missing };
    format!("{ABOUT}\nwoadctl {}\n\nIncluded:\n{files}\nMissing:\n{missing}", env!("CARGO_PKG_VERSION"))
}

pub(crate) async fn run(operator: &Operator, args: SupportArgs) -> Result<(), Failure> {
    let seconds = wall_ms() / 1000;
    let time = jiff::Timestamp::from_second(i64::try_from(seconds).unwrap_or_default()).unwrap_or_default();
    let name = format!("woad-support-{}", time.strftime("%Y%m%dT%H%M%SZ"));
    let path = args.out.unwrap_or_else(|| PathBuf::from(format!("{name}.tar.gz")));
    // Create the archive first, so that a failure is reported without delay.
    let archive = Archive::create(&path, &name, seconds)?;
    let (mut gathered, mut masks) = ask::cluster(operator).await;
    if operator.admin.is_local() {
        local::machine(&mut gathered).await;
        local::log(&mut gathered, &mut masks, args.log.as_deref(), &args.unit).await;
    }
    for (_, content) in &mut gathered.files {
        *content = masks.everywhere(content);
    }
    let readme = readme(&gathered, &mut masks);
    archive.write(&readme, &gathered.files)?;
    let missing: Vec<String> = gathered.missing.into_iter().map(|(name, _)| name).collect();
    let made = json!({ "file": path, "missing": missing });
    operator.output.show(&made, |_| {
        let missing = if missing.is_empty() { String::new() } else { format!("missing: {}\n", missing.join(", ")) };
        format!("{}\n{missing}Review it before you send it: its README lists the contents.\n", path.display())
    })
}
