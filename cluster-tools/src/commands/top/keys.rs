//! Keyboard handling for quitting the live view.

use std::io;
use std::time::{Duration, Instant};

use ratatui::crossterm::event::{self, Event, KeyCode, KeyEvent, KeyModifiers};

fn is_quit_key(key: KeyEvent) -> bool {
    let interrupted = key.code == KeyCode::Char('c') && key.modifiers.contains(KeyModifiers::CONTROL);
    interrupted || matches!(key.code, KeyCode::Char('q' | 'Q') | KeyCode::Esc)
}

/// Waits until the timeout passes or the terminal is resized. Returns whether the user asked to quit.
pub(super) async fn wait_for_quit(timeout: Duration) -> io::Result<bool> {
    let deadline = Instant::now() + timeout;
    let wait = move || {
        while event::poll(deadline.saturating_duration_since(Instant::now()))? {
            match event::read()? {
                Event::Key(key) if is_quit_key(key) => return Ok(true),
                Event::Resize(..) => return Ok(false),
                _ => {}
            }
        }
        Ok(false)
    };
    tokio::task::spawn_blocking(wait).await.map_err(io::Error::other)?
}
