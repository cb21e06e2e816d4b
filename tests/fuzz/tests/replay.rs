//! Runs every target with its committed corpus, with every input that ever caused a failure, and with mutations of
//! these that are the same in every run. Each input runs on a small stack, within limits on memory and CPU time.

use std::fs;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::time::Duration;

use peak_alloc::PeakAlloc;
use rustix::time::{ClockId, clock_gettime};
use woad_fuzz::Target;
use woad_fuzz::mutate::Mutator;

#[global_allocator]
static ALLOCATOR: PeakAlloc = PeakAlloc;

/// Smaller than the stack of any thread in Woad's binaries, so that recursion that grows with the input overflows here
/// first.
const STACK_BYTES: usize = 256 * 1024;
/// The one target that gets a larger stack. Its input nests at most 128 levels deep (the limit of `serde_json`), and is
/// parsed by a separate binary.
const LARGER_STACK: (&str, usize) = ("import_lines", 1024 * 1024);
/// The most memory that an input may make a parser use.
const MAX_MEMORY_BYTES: usize = 64 * 1024 * 1024;
/// The most CPU time that an input of 64 KiB may take, in an unoptimised build.
const MAX_CPU_TIME: Duration = Duration::from_secs(2);

fn input_dir(kind: &str, target: &Target) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(kind).join(target.name)
}

fn read_inputs(kind: &str, target: &Target) -> Vec<(String, Vec<u8>)> {
    let Ok(entries) = fs::read_dir(input_dir(kind, target)) else { return Vec::new() };
    let mut paths: Vec<PathBuf> = entries.map(|file| file.unwrap().path()).collect();
    paths.sort();
    paths.into_iter().map(|path| (path.display().to_string(), fs::read(&path).unwrap())).collect()
}

fn thread_cpu_time() -> Duration {
    let now = clock_gettime(ClockId::ThreadCPUTime);
    Duration::new(now.tv_sec.unsigned_abs(), u32::try_from(now.tv_nsec).unwrap())
}

fn run_input(target: &Target, name: &str, input: &[u8]) {
    let memory_before = ALLOCATOR.current_usage();
    let start = thread_cpu_time();
    if let Some(dir) = std::env::var_os("WOAD_FUZZ_TRACE") {
        fs::write(Path::new(&dir).join(target.name), input).unwrap();
    }
    ALLOCATOR.reset_peak_usage();
    let has_passed = catch_unwind(AssertUnwindSafe(|| (target.run)(input))).is_ok();
    let cpu_time = thread_cpu_time().saturating_sub(start);
    let memory_used = ALLOCATOR.peak_usage().saturating_sub(memory_before);
    let failure = if !has_passed {
        "breaks its invariant".to_owned()
    } else if cpu_time > MAX_CPU_TIME {
        format!("takes {cpu_time:?}")
    } else if memory_used > MAX_MEMORY_BYTES {
        format!("takes {memory_used} bytes")
    } else {
        return;
    };
    let saved_path = std::env::temp_dir().join(format!("woad-fuzz-{}-{:08x}", target.name, checksum(input)));
    fs::write(&saved_path, input).unwrap();
    panic!("{}: {name} {failure}; the input is in {}", target.name, saved_path.display());
}

fn checksum(input: &[u8]) -> u32 {
    input.iter().fold(0x811c_9dc5, |hash, byte| (hash ^ u32::from(*byte)).wrapping_mul(0x0100_0193))
}

fn run_on_small_stack(target: &Target, work: impl FnOnce() + Send + 'static) {
    let stack = if target.name == LARGER_STACK.0 { LARGER_STACK.1 } else { STACK_BYTES };
    let thread = std::thread::Builder::new().name(target.name.to_owned()).stack_size(stack).spawn(work).unwrap();
    if let Err(panic) = thread.join() {
        std::panic::resume_unwind(panic);
    }
}

fn replay(target: &'static Target) {
    run_on_small_stack(target, move || {
        for (index, seed) in (target.seeds)().iter().enumerate() {
            run_input(target, &format!("seed {index}"), seed);
        }
        for (name, input) in read_inputs("corpus", target).into_iter().chain(read_inputs("crashes", target)) {
            run_input(target, &name, &input);
        }
    });
}

/// Runs a target with mutated inputs. `WOAD_FUZZ_ROUNDS` multiplies the number of rounds, and `WOAD_FUZZ_SEED` sets the
/// random seed. `WOAD_FUZZ_TRACE` names a directory to which each input is written before it runs, because a stack
/// overflow aborts the process.
fn run_mutations(target: &'static Target) {
    let env_number = |name| std::env::var(name).ok().map(|text| text.parse::<u32>().expect("a number"));
    let rounds = target.rounds.saturating_mul(env_number("WOAD_FUZZ_ROUNDS").unwrap_or(1));
    let seed = u64::from(env_number("WOAD_FUZZ_SEED").unwrap_or(1));
    run_on_small_stack(target, move || {
        let inputs =
            read_inputs("corpus", target).into_iter().chain(read_inputs("crashes", target)).map(|(_, input)| input);
        let pool: Vec<Vec<u8>> = (target.seeds)().into_iter().chain(inputs).collect();
        let mut mutator = Mutator::new(seed, &pool, target.dictionary);
        for round in 0..rounds {
            run_input(target, &format!("round {round} of seed {seed}"), &mutator.next_input());
        }
    });
}

fn find_target(name: &str) -> &'static Target {
    woad_fuzz::targets::by_name(name).expect("each target must have the name of its module")
}

macro_rules! tests {
    ($($name:ident),*) => {
        $(mod $name {
            #[test]
            fn holds_for_known_inputs() {
                super::replay(super::find_target(stringify!($name)));
            }

            #[test]
            fn holds_for_mutated_inputs() {
                super::run_mutations(super::find_target(stringify!($name)));
            }
        })*
    };
}

woad_fuzz::for_each_target!(tests);
