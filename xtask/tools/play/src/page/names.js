// What the nodes are called in a picture.

// The run of an answer, for the lesson with this picture.
export const loadRun = (answer) => Inspector.load(answer.run);
