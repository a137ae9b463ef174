// Sets the problems under "Practice". xtask/tools/book/src/practice.rs writes a script for each chapter, which calls
// `Practice.mount`.
"use strict";

const Practice = (() => {
  const { make, keepGestures } = Figures.parts;

  // The working waits until each question has a right answer, or has had this many different wrong ones.
  const MAX_TRIES = 2;

  // A verdict is that of typed.js. Without `isRight`, it has not judged the answer, and `why` is all that it says.
  const EMPTY = { why: "You have not answered this yet." };

  let ids = 0;
  const newId = () => `practice-field-${++ids}`;

  // The builder has escaped all text in this HTML. A wide drawing or table scrolls sideways, which needs the focus.
  function blocks(html) {
    const element = Object.assign(make("div", {}), { innerHTML: html });
    for (const wide of element.querySelectorAll("figure, table")) {
      const wrapper = make("div.wide", { tabindex: 0, role: "group",
        "aria-label": wide.matches("table") ? "Table" : "Drawing" });
      wide.replaceWith(wrapper);
      wrapper.append(wide);
    }
    element.querySelectorAll("svg").forEach((svg) =>
      svg.style.setProperty("--width", `${svg.getAttribute("width")}px`)
    );
    return element;
  }

  // A field is { elements, judge }, where judge() gives its verdict.
  function textField(shape, note, judgeText) {
    // The keypad for decimals has no minus sign on some phones, so this asks for the usual keyboard.
    const input = make(`input.${shape}`, { type: "text", autocapitalize: "off", spellcheck: false });
    const judge = () => (input.value.trim() === "" ? EMPTY : judgeText(input.value));
    return { elements: [make("label", {}, "Answer: ", input, ` ${note}`)], judge };
  }

  // Each option is [words, whether it applies].
  function choiceField(type, options) {
    const name = newId();
    const inputs = options.map(() => make("input", { type, name }));
    const judge = () => {
      const marks = inputs.map(({ checked }) => checked);
      return marks.includes(true)
        ? { isRight: options.every(([, applies], index) => marks[index] === applies), reading: marks.join() } : EMPTY;
    };
    return { inputs, elements: options.map(([words], index) => make("label.option", {}, inputs[index], words)), judge };
  }

  // "None of them" has a box of its own, which tells it from a question that was left out.
  function someOfField(options) {
    const { inputs, elements, judge } = choiceField("checkbox", [...options, ["none of them",
      options.every(([, applies]) => !applies)]]);
    const none = inputs.at(-1);
    for (const input of inputs.slice(0, -1)) {
      input.addEventListener("change", () => (none.checked = false));
      none.addEventListener("change", () => (input.checked = false));
    }
    return { elements: [make("div", {}, "Mark all that apply."), ...elements], judge };
  }

  const FIELDS = { yes_no: (isYes) => choiceField("radio", [["yes", isYes], ["no", !isYes]]),
    one_of: ({ options, correct }) => choiceField("radio", options.map((words, index) => [words, index === correct])),
    some_of: someOfField,
    number: (number, notation) => textField("single", number.unit, (text) => Typed.judgeNumber(text, number, notation)),
    numbers: (numbers, notation) =>
      textField("several", "(separated by commas)", (text) => Typed.judgeNumbers(text, numbers, notation)) };

  // Counts the tries at one question. An answer that is checked again, however it is spelled, is still one try.
  function triesOf(field) {
    const wrongReadings = new Set();
    return () => {
      const { isRight, isNearMiss, reading, why } = field.judge();
      const isRepeated = wrongReadings.has(reading);
      if (isRight === false && !isNearMiss) wrongReadings.add(reading);
      const isSettled = isRight === true || (isRight === false && !isNearMiss && wrongReadings.size >= MAX_TRIES);
      return { isRight, isNearMiss, isRepeated, isSettled, why };
    };
  }

  function wordsOf({ isRight, isNearMiss, isRepeated, isSettled, why }, isRevealed) {
    if (isRight === undefined) return why;
    if (isRight) return "Correct.";
    if (isNearMiss) return `Not quite. ${why}`;
    const advice = isRepeated ? "This is the same answer as before, so you still have your second try."
      : "You have a second try.";
    return ["Not correct.", why, !isSettled && !isRevealed && advice].filter(Boolean).join(" ");
  }

  function questionOf({ text, answer, notation, answer_text, working_html }) {
    const field = FIELDS[answer.form](answer.value, notation);
    const verdict = make("p.verdict", { id: newId(), "aria-live": "polite" });
    const working = make("div.working", { hidden: "" }, blocks(working_html),
      make("p", {}, make("strong", {}, `Answer: ${answer_text}`)));
    const question = make("p", { id: newId() }, text);
    const group = make("div", { role: "group", "aria-labelledby": question.id }, question, ...field.elements);
    const attempt = triesOf(field);
    let result = null;
    const showVerdict = () => {
      verdict.textContent = result ? wordsOf(result, !working.hidden) : "";
      verdict.classList.toggle("correct", result?.isRight === true);
      verdict.classList.toggle("incorrect", result?.isRight === false);
    };
    group.querySelectorAll("input").forEach((input) => input.setAttribute("aria-describedby", verdict.id));
    group.addEventListener("input", () => {
      result = null;
      showVerdict();
    });
    const check = () => {
      result = attempt();
      showVerdict();
      return result;
    };
    return { element: make("li", {}, group, verdict, working), check, showVerdict };
  }

  // The line under the buttons. It names the questions that are left, because on a phone they may be out of sight.
  function summaryOf(results, isRevealed) {
    const score = `You have ${results.filter(({ isRight }) => isRight).length} of ${results.length} right.`;
    const open = results.flatMap(({ isSettled },
      place) => (isSettled ? [] : [`(${String.fromCharCode("a".charCodeAt(0) + place)})`])
    );
    if (isRevealed || open.length === 0) return score;
    return `${score} Go back to ${new Intl.ListFormat("en-GB").format(open)}, or press “Show the answers”.`;
  }

  function button(name, words, onclick) {
    return Object.assign(make("button", { type: "button", name }, words), { onclick });
  }

  function formOf(kind, index, showAnother) {
    const problem = kind.problems[index];
    const questions = problem.questions.map(questionOf);
    const status = make("p.on-screen", { role: "status" });
    let isRevealed = false;
    const reveal = () => {
      isRevealed = true;
      form.querySelectorAll(".working").forEach((working) => (working.hidden = false));
      questions.forEach(({ showVerdict }) => showVerdict());
      status.append(" The working is shown above.");
      status.scrollIntoView({ block: "nearest" });
    };
    const giveUp = () => {
      status.replaceChildren();
      reveal();
    };
    const section = make("a.on-screen", { href: path_to_root + kind.section }, "Read the section on this");
    const form = make("form", { autocomplete: "off" },
      make("p.title", {},
        make("strong", { tabindex: -1 }, `${kind.title}: problem ${index + 1} of ${kind.problems.length}`), section),
      blocks(problem.statement_html),
      problem.working_html && make("div.working", { hidden: "" }, blocks(problem.working_html)),
      make("ol.questions", { type: "a" }, ...questions.map(({ element }) => element)),
      make("div.actions.on-screen", {}, make("button", { name: "check" }, "Check"),
        button("reveal", "Show the answers", giveUp), button("another", "Another one", showAnother)), status);
    form.addEventListener("input", () => status.replaceChildren());
    form.addEventListener("submit", (event) => {
      event.preventDefault();
      const results = questions.map(({ check }) => check());
      status.textContent = summaryOf(results, isRevealed);
      // The working of one question may give away the answer to another.
      if (results.every(({ isSettled }) => isSettled)) reveal();
    });
    return form;
  }

  // The reader's browser keeps the chosen kind of each chapter, and the problem and the entries of each kind.
  function stored(name) {
    try {
      return JSON.parse(localStorage.getItem(`faultlines practice ${name}`));
    } catch {
      // The reader forbids storage.
      return null;
    }
  }

  function store(name, value) {
    try {
      localStorage.setItem(`faultlines practice ${name}`, JSON.stringify(value));
    } catch {
      // The problems work without it.
    }
  }

  const entryOf = (input) => (input.type === "text" ? "value" : "checked");

  function mount(slot, kinds) {
    const choice = make("select", {}, ...kinds.map(({ title }) => make("option", {}, title)));
    const holder = make("div", {});
    const work = kinds.map(({ title }) => stored(title) ?? { index: 0, entries: [] });
    const inputs = () => [...holder.querySelectorAll("input")];
    const show = () => {
      const kind = kinds[choice.selectedIndex];
      const { index, entries } = work[choice.selectedIndex];
      holder.replaceChildren(formOf(kind, index % kind.problems.length, showAnother));
      inputs().forEach((input, at) => (input[entryOf(input)] = entries[at] ?? ""));
    };
    const keep = (change) => store(choice.value, Object.assign(work[choice.selectedIndex], change));
    const showAnother = () => {
      keep({ index: work[choice.selectedIndex].index + 1, entries: [] });
      show();
      holder.querySelector(".title strong").focus();
    };
    // A box clears the others only on `change`, and a text field has no such event while it has the focus.
    for (const type of ["input", "change"])
      holder.addEventListener(type, () => keep({ entries: inputs().map((input) => input[entryOf(input)]) }));
    choice.selectedIndex = Math.max(0, kinds.findIndex(({ title }) => title === stored(location.pathname)));
    choice.addEventListener("change", () => {
      store(location.pathname, choice.value);
      show();
    });
    slot.replaceChildren(kinds.length > 1 ? make("label.on-screen", {}, "Kind of problem: ", choice) : "", holder);
    keepGestures(slot);
    show();
  }

  return { mount };
})();
