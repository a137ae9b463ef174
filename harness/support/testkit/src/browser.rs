//! A real browser, driven by WebDriver (<https://www.w3.org/TR/webdriver2/>): clicks and keys arrive as a person's do.

use std::io::{BufRead, BufReader};
use std::process::{Child, Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

/// How long the page may take for what needs no compiler, on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(120);

/// How long a build may take: cargo may have to wait for others that compile the whole course.
const BUILD_TIMEOUT: Duration = Duration::from_secs(40 * 60);

/// How often `chromedriver` is started before a test gives up.
const START_ATTEMPTS: u32 = 3;

/// Keys that have no letter, as WebDriver writes them.
#[expect(missing_docs, reason = "their names say it all")]
pub mod key {
    pub const TAB: &str = "\u{e004}";
    pub const ENTER: &str = "\u{e007}";
    pub const ESCAPE: &str = "\u{e00c}";
    pub const PAGE_UP: &str = "\u{e00e}";
    pub const PAGE_DOWN: &str = "\u{e00f}";
    pub const END: &str = "\u{e010}";
    pub const HOME: &str = "\u{e011}";
    pub const LEFT: &str = "\u{e012}";
    pub const RIGHT: &str = "\u{e014}";
}

/// One window, which is closed with this.
pub struct Browser {
    session: String,
    _driver: Driver,
}

/// The process of `chromedriver`, which ends with this value.
struct Driver(Child);

impl Driver {
    /// The driver and its port; `None` if it has exited without listening.
    fn start() -> Option<(Driver, String)> {
        let mut command = Command::new("chromedriver");
        command.arg("--port=0").stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::null());
        let Ok(mut driver) = command.spawn().map(Driver) else {
            crate::skip("Chromium, and chromedriver on the PATH", "run `.ci/packages chromium chromium-driver`")
        };
        let mut lines = BufReader::new(driver.0.stdout.take().expect("it is a pipe")).lines().map_while(Result::ok);
        let port = lines.find_map(|line| Some(line.split_once("successfully on port ")?.1.replace('.', "")))?;
        thread::spawn(move || lines.for_each(drop));
        Some((driver, port))
    }
}

impl Drop for Driver {
    fn drop(&mut self) {
        self.0.kill().and_then(|()| self.0.wait()).ok();
    }
}

impl Browser {
    /// Starts Chromium. The test is [skipped](crate::skip) where there is no `chromedriver`.
    pub fn start() -> Browser {
        // It exits if the port that it has chosen turns out to be taken, which can happen beside other tests.
        let started = (0..START_ATTEMPTS).find_map(|_| Driver::start());
        let (driver, port) = started.expect("chromedriver says where it listens");
        let sessions = format!("http://127.0.0.1:{port}/session");
        let options =
            json!({ "goog:chromeOptions": { "args": flags() }, "goog:loggingPrefs": { "browser": "SEVERE" } });
        let session = post(&sessions, &json!({ "capabilities": { "alwaysMatch": options } })).expect("chromium starts");
        let id = session["sessionId"].as_str().expect("a session has an id");
        Browser { session: format!("{sessions}/{id}"), _driver: driver }
    }

    fn command(&self, path: &str, body: Value) -> Value {
        post(&format!("{}/{path}", self.session), &body).unwrap_or_else(|error| panic!("{path} {body}: {error}"))
    }

    /// Loads a page.
    pub fn open(&self, address: &str) {
        self.command("url", json!({ "url": address }));
    }

    /// Loads the page again.
    pub fn reload(&self) {
        self.command("refresh", json!({}));
    }

    fn emulate(&self, what: &str, params: Value) {
        self.command("goog/cdp/execute", json!({ "cmd": format!("Emulation.{what}"), "params": params }));
    }

    fn prefer(&self, feature: &str, value: &str) {
        self.emulate("setEmulatedMedia", json!({ "features": [{ "name": feature, "value": value }] }));
    }

    /// From now on a page has this much room.
    pub fn resize(&self, width: u32, height: u32) {
        let size = json!({ "width": width, "height": height, "deviceScaleFactor": 1, "mobile": false });
        self.emulate("setDeviceMetricsOverride", size);
    }

    /// From now on the window is so wide, and its user likes it dark.
    pub fn be_narrow_and_dark(&self, width: u32) {
        self.resize(width, 800);
        self.prefer("prefers-color-scheme", "dark");
    }

    /// From now on the page is on a touch screen of this size.
    pub fn be_a_phone(&self, width: u32, height: u32) {
        self.resize(width, height);
        self.emulate("setTouchEmulationEnabled", json!({ "enabled": true }));
    }

    /// From now on the user wants no animations.
    pub fn reduce_motion(&self) {
        self.prefer("prefers-reduced-motion", "reduce");
    }

    /// The value of an expression of JavaScript, in which `all(css)` is the list of those elements.
    pub fn value(&self, expression: &str) -> Value {
        let script = format!("const all = (css) => [...document.querySelectorAll(css)]; return {expression};");
        self.command("execute/sync", json!({ "script": script, "args": [] }))
    }

    /// The visible text of these elements, a line or more for each.
    pub fn text(&self, css: &str) -> String {
        let text = self.value(&format!("all({}).map((one) => one.innerText).join('\\n')", json!(css)));
        text.as_str().expect("it is text").to_owned()
    }

    /// How many such elements there are.
    pub fn count(&self, css: &str) -> u64 {
        self.value(&format!("all({}).length", json!(css))).as_u64().expect("it is a number")
    }

    /// Clicks on the first such element, and waits for what comes of it.
    pub fn click(&self, css: &str) {
        // The driver's own scrolling may leave the middle of a slanted line out of sight.
        self.value(&format!("all({})[0]?.scrollIntoView({{ block: 'center' }})", json!(css)));
        self.click_as_it_is(css);
    }

    /// The same for an element that must be in sight without scrolling.
    #[track_caller]
    pub fn click_in_sight(&self, css: &str) {
        assert!(self.is_in_sight(css), "{css} is out of sight");
        self.click_as_it_is(css);
    }

    /// Whether all of the first such element is in the window, also if it is in a frame.
    pub fn is_in_sight(&self, css: &str) -> bool {
        let offset = "(frameElement?.getBoundingClientRect().top ?? 0)";
        let fits = format!("box.height > 0 && box.top + {offset} >= 0 && box.bottom + {offset} <= top.innerHeight");
        self.value(&format!("((box) => {fits})(all({})[0].getBoundingClientRect())", json!(css))) == true
    }

    fn click_as_it_is(&self, css: &str) {
        let found = self.command("element", json!({ "using": "css selector", "value": css }));
        let id = found.as_object().and_then(|found| found.values().next()?.as_str()).expect("an element has an id");
        self.command(&format!("element/{id}/click"), json!({}));
        self.settle();
    }

    /// Presses keys one after another, and waits for what comes of them.
    pub fn press(&self, keys: &str) {
        let stroke = |key: char| ["keyDown", "keyUp"].map(|kind| json!({ "type": kind, "value": key }));
        let strokes: Vec<Value> = keys.chars().flat_map(stroke).collect();
        self.command("actions", json!({ "actions": [{ "type": "key", "id": "keys", "actions": strokes }] }));
        self.settle();
    }

    /// Puts a finger on the middle of the first such element, moves it so far to the right, and lifts it.
    pub fn swipe(&self, css: &str, across_px: i32) {
        let element = self.command("element", json!({ "using": "css selector", "value": css }));
        let actions = json!([
            { "type": "pointerMove", "origin": element, "x": 0, "y": 0 },
            { "type": "pointerDown", "button": 0 },
            { "type": "pointerMove", "origin": "pointer", "x": across_px, "y": 0 },
            { "type": "pointerUp", "button": 0 },
        ]);
        let finger =
            json!({ "type": "pointer", "id": "finger", "parameters": { "pointerType": "touch" }, "actions": actions });
        self.command("actions", json!({ "actions": [finger] }));
    }

    /// Taps on the middle of the first such element.
    pub fn tap(&self, css: &str) {
        self.swipe(css, 0);
    }

    /// From now on all happens in the window that has this `window.name`, which must be open.
    pub fn switch_to_window(&self, name: &str) {
        self.command("window", json!({ "handle": name }));
    }

    /// Presses Tab until such an element has the focus.
    pub fn tab_to(&self, css: &str) {
        let is_there = || self.value(&format!("document.activeElement.matches({})", json!(css))) == true;
        let reached = (0..200).any(|_| {
            self.press(key::TAB);
            is_there()
        });
        assert!(reached, "Tab never reaches {css}");
    }

    /// Scrolls to a frame with nodes, and waits for them. Until the next page is opened, all else happens in that frame.
    pub fn enter(&self, css: &str) {
        self.finds(css);
        self.value(&format!("all({})[0].scrollIntoView()", json!(css)));
        self.waits_for(&format!("Boolean(all({})[0].contentDocument?.querySelector('#stage .node'))", json!(css)));
        let frame = self.command("element", json!({ "using": "css selector", "value": css }));
        self.command("frame", json!({ "id": frame }));
        self.value("window.focus()");
        self.settle();
    }

    /// Waits until there is such an element.
    #[track_caller]
    pub fn finds(&self, css: &str) {
        self.wait(TIMEOUT, css, || self.count(css) > 0);
    }

    /// Waits until an expression of JavaScript is true.
    #[track_caller]
    pub fn waits_for(&self, expression: &str) {
        self.wait(TIMEOUT, expression, || self.value(expression) == true);
    }

    /// The same, if the compiler has to run first.
    #[track_caller]
    pub fn waits_for_a_build(&self, expression: &str) {
        self.wait(BUILD_TIMEOUT, expression, || self.value(expression) == true);
    }

    /// Waits until the page has done what it was told.
    pub fn settle(&self) {
        self.wait(TIMEOUT, "the page to be through", || self.value("document.body.ariaBusy") != "true");
    }

    /// Waits until these words can be read there.
    #[track_caller]
    pub fn sees(&self, css: &str, words: &str) {
        self.wait(TIMEOUT, &format!("`{words}` in {css}"), || self.text(css).contains(words));
    }

    /// Waits until the compiler is through with what was saved, which shows in these words.
    #[track_caller]
    pub fn sees_once_built(&self, css: &str, words: &str) {
        let has_failed = || self.count("[data-key=failure], [data-key=gone]") > 0;
        self.wait(BUILD_TIMEOUT, &format!("`{words}` in {css}"), || self.text(css).contains(words) || has_failed());
        self.settle();
        self.sees(css, words);
    }

    #[track_caller]
    fn wait(&self, timeout: Duration, what: &str, condition: impl Fn() -> bool) {
        let begun = Instant::now();
        while !condition() {
            self.has_no_errors();
            assert!(begun.elapsed() < timeout, "waited in vain for {what}. The page says:\n{}", self.text("body"));
            thread::sleep((begun.elapsed() / 4).clamp(Duration::from_millis(20), Duration::from_secs(2)));
        }
    }

    /// No script has thrown, and none was refused.
    #[track_caller]
    pub fn has_no_errors(&self) {
        let log = self.command("se/log", json!({ "type": "browser" }));
        let errors: Vec<&Value> =
            log.as_array().into_iter().flatten().filter(|one| one["source"] != "network").collect();
        assert!(errors.is_empty(), "{errors:#?}");
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        // The driver ends the browser, and removes its profile.
        minreq::delete(&self.session).with_timeout(30).send().ok();
    }
}

fn flags() -> Vec<&'static str> {
    let mut flags = vec![
        "--headless",
        "--window-size=1400,1000",
        "--disable-gpu",
        "--disable-dev-shm-usage",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-extensions",
        // The pop-ups of the address bar take half of the time of a start. The other features prepare or keep a frame
        // or a process at each navigation.
        "--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup,WebUIOmniboxFullPopup,\
         RenderDocument,BackForwardCache,SpareRendererForSitePerProcess",
        "--disable-sync",
        "--no-first-run",
        "--no-proxy-server",
        "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
    ];
    // Chromium refuses to run as root with its sandbox.
    if Command::new("id").arg("-u").output().is_ok_and(|id| id.stdout == b"0\n") {
        flags.push("--no-sandbox");
    }
    flags
}

fn post(address: &str, body: &Value) -> Result<Value, String> {
    let request = minreq::post(address).with_body(body.to_string()).with_timeout(TIMEOUT.as_secs());
    let response = request.send().map_err(|error| error.to_string())?;
    let mut answer: Value = serde_json::from_slice(response.as_bytes()).map_err(|error| error.to_string())?;
    if response.status_code == 200 { Ok(answer["value"].take()) } else { Err(answer["value"]["message"].to_string()) }
}
