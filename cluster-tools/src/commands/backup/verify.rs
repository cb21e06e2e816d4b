//! `woadctl backup verify`: checks the integrity of a backup and its log segments.

use clap::Args;
use serde_json::json;
use woad_backup::{Backup, open_segment};

use super::Operator;
use super::target::{FromArgs, KeyArgs, failed};
use crate::failure::Failure;
use crate::import::records::Progress;
use crate::output::note;
use crate::units;

#[derive(Args)]
pub(crate) struct VerifyArgs {
    /// Name of the backup, or a prefix of it. Default: the newest backup.
    name: Option<String>,
    #[command(flatten)]
    from: FromArgs,
    #[command(flatten)]
    keys: KeyArgs,
}

fn choose<'a>(backups: &'a [Backup], name: Option<&str>) -> Result<&'a Backup, Failure> {
    let Some(name) = name else {
        return backups.last().ok_or_else(|| failed("there is no complete backup here"));
    };
    let found: Vec<_> = backups.iter().filter(|backup| backup.manifest.name.starts_with(name)).collect();
    match found.as_slice() {
        [backup] => Ok(backup),
        [] => Err(failed(format!("there is no complete backup {name:?} here; woadctl backup list shows them"))),
        several => {
            Err(Failure::Usage(format!("{} backups start with {name:?}; give more of the name", several.len())))
        }
    }
}

pub(crate) async fn run(operator: &Operator, args: VerifyArgs) -> Result<(), Failure> {
    let (target, life) = args.from.open(operator).await?;
    let backup = choose(&life.backups, args.name.as_deref())?;
    let keys = args.keys.keys(operator).await?;
    let progress = Progress::new(note);
    let mut before = 0;
    let read = woad_backup::verify(&target, backup, &keys, |done, total| {
        if done == 0 {
            progress.begin("bytes", Some(total));
        }
        progress.advance(done - before);
        before = done;
    });
    let verified = read.await.map_err(failed)?;
    progress.end();

    let chain = life.chain(verified.about.index);
    if !chain.segments.is_empty() {
        progress.begin("log segments", Some(chain.segments.len() as u64));
    }
    for segment in &chain.segments {
        let bytes = target.segment(segment).await.map_err(failed)?;
        open_segment(&keys, segment, &bytes).map_err(|error| failed(format!("{} {error}", segment.name)))?;
        progress.advance(1);
    }
    if !chain.segments.is_empty() {
        progress.end();
    }
    let until = chain.segments.last().map_or(verified.about.time_ms, |last| last.last_ms);
    let answer = json!({
        "backup": verified.name,
        "digest": verified.sha256,
        "sealed_bytes": backup.sealed_bytes,
        "segments": chain.segments.len(),
        "restorable_until_ms": until,
    });
    operator.output.show(&answer, |_| {
        format!(
            "backup {} is intact: {} read, state digest {}\nwith {} log segments it can be restored up to {}\n",
            verified.name,
            units::bytes(backup.sealed_bytes),
            verified.sha256,
            chain.segments.len(),
            units::moment(until).unwrap_or_default()
        )
    })
}
