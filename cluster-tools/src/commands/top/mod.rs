//! `woadctl top`: a live view of the cluster.

mod keys;
mod sample;
mod view;

use std::io::{self, IsTerminal as _};
use std::time::Duration;

use clap::Args;
use ratatui::DefaultTerminal;

use super::OperatorContext;
use super::duration_parsers::parse_whole_seconds;
use crate::error::CliError;
use sample::Sample;
use view::TopView;

#[derive(Args)]
pub(crate) struct TopArgs {
    /// Refresh interval.
    #[arg(long, value_name = "DURATION", default_value = "2s", value_parser = parse_whole_seconds)]
    every: Duration,
    /// Take two samples, print the result and exit. This is also the behaviour when standard output is not a terminal.
    #[arg(long)]
    once: bool,
}

pub(crate) async fn run(operator: &OperatorContext, args: TopArgs) -> Result<(), CliError> {
    let first = Sample::fetch(operator).await?;
    if args.once || !operator.output.is_table() || !io::stdout().is_terminal() {
        tokio::time::sleep(args.every).await;
        let second = Sample::fetch(operator).await?;
        return operator.output.print(&second.stats, |_| TopView::new(&second, Some(&first)).render_text());
    }
    let mut terminal = ratatui::try_init().map_err(CliError::Io)?;
    let result = run_live_view(operator, args.every, first, &mut terminal).await;
    ratatui::restore();
    result
}

async fn run_live_view(
    operator: &OperatorContext,
    interval: Duration,
    mut current: Sample,
    terminal: &mut DefaultTerminal,
) -> Result<(), CliError> {
    let mut view = TopView::new(&current, None);
    loop {
        terminal.draw(|frame| frame.render_widget(&view, frame.area())).map_err(CliError::Io)?;
        if keys::wait_for_quit(interval).await.map_err(CliError::Io)? {
            return Ok(());
        }
        // If the node is restarting or unreachable, keep the last view and show the error above it.
        match Sample::fetch(operator).await {
            Ok(next) => {
                view = TopView::new(&next, Some(&current));
                current = next;
            }
            Err(failure) => view.show_error(&failure.to_string()),
        }
    }
}
