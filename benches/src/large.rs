//! Benchmarks that take long to set up: many users, refresh token families and issued tokens in one three-node cluster.

mod disk_usage;
mod issued_tokens;
mod join;
mod refresh_scaling;
mod restart;
mod users;

use anyhow::{Context as _, bail};

use crate::harness::BenchCluster;
use crate::runner;
use crate::scim::Provisioner;

/// The numbers of users, families and tokens.
#[derive(Clone, Copy, Debug)]
pub(crate) struct DatasetSizes {
    users: usize,
    families: usize,
    tokens: usize,
}

impl DatasetSizes {
    /// Parses `--users N`, `--families N` and `--tokens N`. Omitted options default to the sizes that `make bench`
    /// uses.
    ///
    /// # Errors
    /// When an option is unknown, or a value is not a positive number.
    pub(crate) fn parse(args: &[&str]) -> anyhow::Result<Self> {
        let mut sizes = Self { users: 1_000_000, families: 1_000_000, tokens: 10_000_000 };
        for pair in args.chunks(2) {
            let [name, number] = pair else { bail!("a number is missing after {pair:?}") };
            let size = match *name {
                "--users" => &mut sizes.users,
                "--families" => &mut sizes.families,
                "--tokens" => &mut sizes.tokens,
                _ => bail!("unknown option {name:?}: expected --users, --families or --tokens"),
            };
            *size = number
                .parse()
                .ok()
                .filter(|number| *number > 0)
                .with_context(|| format!("not a positive number: {number}"))?;
        }
        Ok(sizes)
    }
}

/// Runs the benchmarks and prints the table.
pub(crate) fn run(sizes: DatasetSizes) -> anyhow::Result<()> {
    runner::run(async |dir, flush, report| {
        let mut cluster = BenchCluster::start(dir).await?;
        let provisioner = Provisioner::register(&cluster).await?;
        users::run(&cluster, &provisioner, sizes.users, report).await?;
        restart::run(&mut cluster, &provisioner, report).await?;
        refresh_scaling::run(&cluster, sizes.families, flush, report).await?;
        issued_tokens::run(&cluster, sizes.tokens, report).await?;
        join::run(&mut cluster, report).await?;
        cluster.processes.stop().await
    })
}

#[cfg(test)]
mod tests {
    use super::DatasetSizes;

    #[test]
    fn sizes_must_be_positive_numbers() {
        let sizes = DatasetSizes::parse(&["--tokens", "5", "--users", "7"]).unwrap();
        assert_eq!((sizes.users, sizes.families, sizes.tokens), (7, 1_000_000, 5));
        for wrong in [&["--users"][..], &["--users", "0"], &["--unknown", "1"]] {
            assert!(DatasetSizes::parse(wrong).is_err(), "{wrong:?}");
        }
    }
}
