//! `woadctl support-bundle`: writes one archive with the diagnostics that a developer needs, without secrets or the
//! names of users.

mod archive;
mod cluster;
mod local;
mod mask;

use std::path::PathBuf;

use clap::Args;
use serde_json::json;

use super::OperatorContext;
use super::cluster::doctor::wall_clock_ms;
use crate::error::CliError;
use archive::BundleArchive;
use mask::Masker;

#[derive(Args)]
pub(crate) struct SupportBundleArgs {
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
struct BundleContents {
    files: Vec<(String, String)>,
    missing: Vec<(String, String)>,
}

impl BundleContents {
    /// Adds a file, or records why it is missing.
    fn add(&mut self, name: &str, content: Result<String, String>) {
        match content {
            Ok(content) => self.files.push((name.to_owned(), content)),
            Err(reason) => self.missing.push((name.to_owned(), reason)),
        }
    }
}

const README_INTRO: &str = "\
Diagnostic data from a Woad cluster, collected by `woadctl support-bundle`.

The bundle contains no passwords, tokens, keys or user records. Values that could identify a user (user names, email
addresses, certificate names, IP addresses other than the nodes') are replaced by masked-1, masked-2 and so on. These
placeholders are consistent within the bundle and meaningless outside it. The names of realms, nodes, directories and
your own hosts are included, so review the bundle before you send it.
";

/// Renders the README, which lists the included and the missing files.
fn render_readme(contents: &BundleContents, masker: &mut Masker) -> String {
    let files: String = contents.files.iter().map(|(name, _)| ["- ", name, "\n"].concat()).collect();
    let mut reasons: Vec<(&str, Vec<&str>)> = Vec::new();
    for (name, reason) in &contents.missing {
        match reasons.iter_mut().find(|(existing, _)| existing == reason) {
            Some((_, names)) => names.push(name),
            None => reasons.push((reason, vec![name])),
        }
    }
    let missing =
        reasons.iter().map(|(reason, names)| format!("- {}: {}\n", names.join(", "), masker.mask_text(reason)));
    let missing: String = missing.collect();
    let missing = if missing.is_empty() { "- nothing\n".to_owned() } else { missing };
    format!("{README_INTRO}\nwoadctl {}\n\nIncluded:\n{files}\nMissing:\n{missing}", env!("CARGO_PKG_VERSION"))
}

pub(crate) async fn run(operator: &OperatorContext, args: SupportBundleArgs) -> Result<(), CliError> {
    let seconds = wall_clock_ms() / 1000;
    let time = jiff::Timestamp::from_second(i64::try_from(seconds).unwrap_or_default()).unwrap_or_default();
    let name = format!("woad-support-{}", time.strftime("%Y%m%dT%H%M%SZ"));
    let path = args.out.unwrap_or_else(|| PathBuf::from(format!("{name}.tar.gz")));
    // Create the archive first, so that a failure is reported without delay.
    let archive = BundleArchive::create(&path, &name, seconds)?;
    let (mut contents, mut masker) = cluster::collect(operator).await;
    if operator.admin.is_local() {
        local::collect_machine_info(&mut contents).await;
        local::collect_log(&mut contents, &mut masker, args.log.as_deref(), &args.unit).await;
    }
    for (_, content) in &mut contents.files {
        *content = masker.mask_known_names(content);
    }
    let readme = render_readme(&contents, &mut masker);
    archive.write(&readme, &contents.files)?;
    let missing: Vec<String> = contents.missing.into_iter().map(|(name, _)| name).collect();
    let summary = json!({ "file": path, "missing": missing });
    operator.output.print(&summary, |_| {
        let missing = if missing.is_empty() { String::new() } else { format!("missing: {}\n", missing.join(", ")) };
        format!("{}\n{missing}Review it before you send it: its README lists the contents.\n", path.display())
    })
}
